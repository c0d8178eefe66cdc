// Package fakekafka is the broker's side of the Kafka protocol, for tests and benchmarks.
//
// A [Broker] reads requests, reports those that a monitor must not send, and writes what its [Handler] returns. The
// handler may return any bytes, or leave the negotiation of versions and the encoding to [Versions].
package fakekafka

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// maxFrameSize is the default of socket.request.max.bytes.
	maxFrameSize = 100 << 20
	// clientIDOffset is the size of a request's key, version, correlation ID and length of the client ID.
	clientIDOffset = 10
)

// Handler returns the response to a request.
type Handler func(Request) Response

// Broker responds to requests.
type Broker struct {
	Handle Handler
	// Errorf reports a request that a monitor must not send. The request is still handled.
	Errorf func(format string, args ...any)
	// Allow contains the requests that the client may send although they change the cluster.
	Allow []kmsg.Key
}

// Serve responds to the requests on a connection, until the client or the handler ends it. The caller closes it.
func (b *Broker) Serve(conn net.Conn) {
	var frame []byte
	for {
		var err error
		frame, err = ReadFrame(conn, frame)
		if err != nil {
			return
		}
		r, err := parseRequest(frame)
		if err != nil {
			b.Errorf("%v: % x", err, frame)
			return
		}
		if err := checkRequest(r, b.Allow); err != nil {
			b.Errorf("%s v%d: %v: % x", r.Key.Name(), r.Version, err, r.Body)
		}
		response := b.Handle(r)
		if response.Body != nil {
			if err := WriteFrame(conn, r.CorrelationID(), response.Body); err != nil {
				return
			}
		}
		if response.Then != nil {
			response.Then(conn)
		}
		if response.Close {
			return
		}
	}
}

// Request is a request as it was received. The next request overwrites its bytes, so that benchmarks do not measure the
// broker's allocations. Use Clone to keep it.
type Request struct {
	Key     kmsg.Key
	Version int16
	// Frame is the whole request without its size.
	Frame []byte
	// Body is what follows the client ID. In flexible versions, it starts with the tagged fields of the header.
	Body []byte
}

func parseRequest(frame []byte) (Request, error) {
	if len(frame) < clientIDOffset {
		return Request{}, errors.New("request ends in its header")
	}
	bodyOffset := clientIDOffset + int(binary.BigEndian.Uint16(frame[8:]))
	if len(frame) < bodyOffset {
		return Request{}, errors.New("request ends in its client ID")
	}
	return Request{
		Key:     kmsg.Key(binary.BigEndian.Uint16(frame)),
		Version: int16(binary.BigEndian.Uint16(frame[2:])),
		Frame:   frame,
		Body:    frame[bodyOffset:],
	}, nil
}

// CorrelationID returns the bytes with which the response must start.
func (r Request) CorrelationID() []byte { return r.Frame[4:8:8] }

// Clone returns a request that stays valid after the handler has returned.
func (r Request) Clone() Request {
	r.Frame = bytes.Clone(r.Frame)
	r.Body = bytes.Clone(r.Body)
	return r
}

// Decode returns the request as a type of package kmsg. The result stays valid after the handler has returned.
func (r Request) Decode() (kmsg.Request, error) {
	request := r.Key.Request()
	if request == nil {
		return nil, fmt.Errorf("unknown request %d", r.Key)
	}
	return request, r.DecodeInto(request)
}

// DecodeInto is like Decode for a caller that knows the type.
func (r Request) DecodeInto(request kmsg.Request) error {
	request.SetVersion(r.Version)
	body := bytes.Clone(r.Body)
	if !request.IsFlexible() {
		return request.ReadFrom(body)
	}
	body, ok := bytes.CutPrefix(body, []byte{0})
	if !ok {
		return errors.New("tagged fields in the header")
	}
	return request.ReadFrom(body)
}

// Answer encodes a response in the version of the request. A flexible header has an unknown tagged field, number 7 with
// two bytes, which the client must skip.
func (r Request) Answer(response kmsg.Response) Response {
	response.SetVersion(r.Version)
	header := []byte{}
	if response.IsFlexible() && r.Key != kmsg.ApiVersions {
		header = []byte{1, 7, 2, 0, 0}
	}
	return Response{Body: response.AppendTo(header)}
}

// AnswerWithZeros sends a response of any size, without holding it in memory. The size includes the correlation ID.
func (r Request) AnswerWithZeros(size uint32) Response {
	return Response{Then: func(conn net.Conn) {
		zeros := make([]byte, 64<<10)
		_, err := conn.Write(append(binary.BigEndian.AppendUint32(nil, size), r.CorrelationID()...))
		for left := int(size) - len(r.CorrelationID()); left > 0 && err == nil; left -= len(zeros) {
			_, err = conn.Write(zeros[:min(left, len(zeros))])
		}
	}}
}

// Response is what a broker does after a request, in the order of the fields. The zero value leaves the client waiting.
type Response struct {
	// Body is sent after the size and the correlation ID, unless it is nil.
	Body []byte
	// Then may use the connection before the next request is read.
	Then func(net.Conn)
	// Close ends the connection.
	Close bool
}

// ReadFrame reads a size, and returns that many bytes. It reuses the buffer, which may be nil.
func ReadFrame(r io.Reader, buffer []byte) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxFrameSize {
		return nil, fmt.Errorf("frame of %d bytes", size)
	}
	frame := slices.Grow(buffer[:0], int(size))[:size]
	_, err := io.ReadFull(r, frame)
	return frame, err
}

// WriteFrame writes the total size of the parts, and then the parts.
func WriteFrame(w io.Writer, parts ...[]byte) error {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	frame := append(net.Buffers{binary.BigEndian.AppendUint32(nil, uint32(size))}, parts...)
	_, err := frame.WriteTo(w)
	return err
}
