package fakekafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Versions are the versions of the requests that a release supports. Without ApiVersions, the release is Kafka 0.9.
type Versions struct {
	Newest map[kmsg.Key]int16
	// Oldest only needs the requests whose oldest version is not 0.
	Oldest map[kmsg.Key]int16
}

// Respond answers ApiVersions itself, and passes the other supported requests to answer. Like a real broker, it closes
// the connection after an unsupported or malformed request.
func (v Versions) Respond(r Request, answer func(kmsg.Request) kmsg.Response) Response {
	newest, isKnown := v.Newest[r.Key]
	if !isKnown || r.Version < v.Oldest[r.Key] {
		return Response{Close: true}
	}
	if r.Version > newest {
		if r.Key == kmsg.ApiVersions {
			r.Version = 0
			return r.Answer(&kmsg.ApiVersionsResponse{ErrorCode: kerr.UnsupportedVersion.Code})
		}
		if _, checksVersions := v.Newest[kmsg.ApiVersions]; checksVersions {
			return Response{Close: true}
		}
		// Kafka 0.9 responds in the newest version that it knows.
		r.Version = newest
	}
	request, err := r.Decode()
	if err != nil {
		return Response{Close: true}
	}
	if r.Key == kmsg.ApiVersions {
		return r.Answer(v.list())
	}
	return r.Answer(answer(request))
}

func (v Versions) list() *kmsg.ApiVersionsResponse {
	response := kmsg.NewPtrApiVersionsResponse()
	for key, newest := range v.Newest {
		response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{
			ApiKey:     key.Int16(),
			MinVersion: v.Oldest[key],
			MaxVersion: newest,
		})
	}
	return response
}
