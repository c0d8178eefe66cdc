package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/util/security"
)

// requestor sends requests to a broker, in the newest of some versions that the broker supports. It
// implements kmsg.Requestor, which the RequestWith method of every request needs. Sarama does not support all
// requests, and sleeps while a broker throttles the client.
type requestor struct {
	client   *Client
	node     Node
	conn     *persistentConn
	versions versionRange

	// confirm may be nil. It is called when the connection is ready, right before the request is
	// written. Nothing is sent if it returns an error.
	confirm func() error

	api     string   // name of the last request
	secrets []string // redacted in messages of the last response
}

// to returns a requestor for a broker, on the connection for everything but probes.
func (c *Client) to(n Node, versions versionRange) *requestor {
	return &requestor{client: c, node: n, conn: c.broker(n).requestConn, versions: versions}
}

// Request sends a request. Its error does not include error codes in the response.
func (r *requestor) Request(ctx context.Context, request kmsg.Request) (kmsg.Response, error) {
	type result struct {
		response     kmsg.Response
		secrets      []string
		notConfirmed error
	}
	r.api = apiName(request)
	got, err := callBroker(ctx, r.client, r.node, r.conn, r.api, func(conn *brokerConn) (got result, err error) {
		if err := conn.prepare(request, r.versions); err != nil {
			return got, err
		}
		if r.confirm != nil {
			got.notConfirmed = r.confirm()
		}
		if got.notConfirmed != nil {
			return got, nil
		}
		got.response, err = conn.send(request)
		got.secrets = secretsIn(conn.saramaConf)
		return got, err
	})
	if err == nil {
		err = r.wrap(got.notConfirmed)
	}
	if err != nil {
		return nil, err
	}
	r.secrets = got.secrets
	return got.response, nil
}

// wrap adds the broker and the request to an error, unless it is nil.
func (r *requestor) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %s: %w", r.node, r.api, err)
}

// responseError returns the error of a whole response, or nil. The message may be nil.
func (r *requestor) responseError(code int16, message *string) error {
	return r.wrap(r.codeError(code, message))
}

// codeError returns the error of a part of a response, or nil. The message may be nil.
func (r *requestor) codeError(code int16, message *string) error {
	if code == 0 {
		return nil
	}
	err := sarama.KError(code)
	reason := security.Redact(text(message), r.secrets...)
	if strings.Contains(err.Error(), strings.Trim(reason, ".")) { // also if there is none
		return err
	}
	return fmt.Errorf("%w (%.200q)", err, reason)
}

// text returns a nullable string, "" for null.
func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// apiName returns Kafka's name of the request's API.
func apiName(request kmsg.Request) string { return kmsg.NameForKey(request.Key()) }

// prepare sets the version of a request, and renews the login if necessary.
func (c *brokerConn) prepare(request kmsg.Request, versions versionRange) error {
	version, err := c.apiVersions.pick(request.Key(), versions)
	if err != nil {
		return err
	}
	request.SetVersion(version)
	return c.renewLogin()
}

// send sends a prepared request and returns the response.
func (c *brokerConn) send(request kmsg.Request) (kmsg.Response, error) {
	body, err := c.socket.roundTrip(request)
	if err != nil {
		return nil, err
	}
	response := request.ResponseKind()
	if err := response.ReadFrom(body); err != nil {
		return nil, fmt.Errorf("decode response: %w", err)
	}
	c.observeThrottle(response)
	return response, nil
}

// roundTrip sends a request without sarama and returns the response body. No request of sarama may
// be running: sarama only reads from the socket while it waits for a response.
func (s *socket) roundTrip(request kmsg.Request) ([]byte, error) {
	if err := s.SetDeadline(time.Time{}); err != nil { // remove that of a login
		return nil, err
	}
	s.maxSize.Store(maxResponseSize(request))
	defer s.maxSize.Store(0)
	s.correlation++
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID))
	s.buffer = formatter.AppendRequest(s.buffer[:0], request, s.correlation)
	if _, err := s.Write(s.buffer); err != nil {
		return nil, err
	}
	var head [8]byte // size and correlation id
	if _, err := io.ReadFull(s, head[:]); err != nil {
		return nil, err
	}
	if int32(binary.BigEndian.Uint32(head[4:])) != s.correlation {
		return nil, errors.New("correlation id does not match the request")
	}
	body := s.bufferFor(request, int(binary.BigEndian.Uint32(head[:])-4)) // the size was checked by Read
	if _, err := io.ReadFull(s, body); err != nil {
		return nil, err
	}
	if request.IsFlexible() && request.Key() != kmsg.ApiVersions.Int16() {
		header := kbin.Reader{Src: body}
		skipTags(&header) // Kafka has not defined any yet
		body = header.Src
	}
	return body, nil
}

// bufferFor returns the memory for a response. The large ones that each broker sends in each poll share a buffer.
// They have no fields of bytes, which would refer to it.
func (s *socket) bufferFor(request kmsg.Request, size int) []byte {
	// Each connection keeps the buffer for as long as it is open.
	const maxKept = 1 << 20
	key := kmsg.Key(request.Key())
	isFrequent := key == kmsg.ListOffsets || key == kmsg.OffsetFetch || key == kmsg.Metadata
	if !isFrequent || size > maxKept {
		return make([]byte, size)
	}
	s.buffer = slices.Grow(s.buffer[:0], size)
	return s.buffer[:size]
}
