package kafka

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// batchRequest is OffsetFetch in batchVersion, which has the largest response of a poll. kmsg would allocate a struct
// and a string for each commit, so this file decodes it. BenchmarkDecodeCommits measures what that saves.
type batchRequest struct{ kmsg.OffsetFetchRequest }

// ResponseKind returns an empty response.
func (r *batchRequest) ResponseKind() kmsg.Response {
	return &batchResponse{Version: r.Version}
}

type batchResponse struct {
	// OffsetFetchResponse has only the version and the throttle time.
	kmsg.OffsetFetchResponse

	groups []fetchedGroup
}

type fetchedGroup struct {
	name   string
	topics []cluster.GroupOffsets
	code   int16
}

// ReadFrom decodes a response.
func (r *batchResponse) ReadFrom(body []byte) error {
	d := &kbin.Reader{Src: body}
	r.ThrottleMillis = d.Int32()
	for n := d.CompactArrayLen(); n > 0 && d.Ok(); n-- {
		g := fetchedGroup{name: string(d.CompactNullableBytes())}
		for n := d.CompactArrayLen(); n > 0 && d.Ok(); n-- {
			g.topics = append(g.topics, decodeCommits(d))
		}
		g.code = d.Int16()
		skipTags(d)
		r.groups = append(r.groups, g)
	}
	skipTags(d)
	return d.Complete()
}

// decodeCommits decodes a topic.
func decodeCommits(d *kbin.Reader) cluster.GroupOffsets {
	const minCommitSize = 20
	t := cluster.GroupOffsets{Topic: string(d.CompactNullableBytes())}
	n := max(int(d.CompactArrayLen()), 0)
	t.Commits = make([]cluster.Commit, 0, min(n, len(d.Src)/minCommitSize))
	for ; n > 0 && d.Ok(); n-- {
		partition := d.Int32()
		offset := d.Int64()
		// The leader epoch and the consumer's metadata are not needed.
		d.Int32()
		d.CompactNullableBytes()
		addCommit(&t, partition, offset, d.Int16())
		skipTags(d)
	}
	skipTags(d)
	return t
}

// skipTags stops at the end of the data, whereas [kmsg.SkipTags] would loop for any count that a response names.
func skipTags(d *kbin.Reader) {
	for n := d.Uvarint(); n > 0 && d.Ok(); n-- {
		// Each field has a number, a size and its bytes.
		d.Uvarint()
		d.Span(int(d.Uvarint()))
	}
}
