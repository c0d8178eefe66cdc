package fakekafka

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// SASLStep is the broker's side of one authentication. It returns the reply to a message of the client, or an error
// whose text the client gets.
type SASLStep func(message []byte) (reply []byte, done bool, err error)

// SASL authenticates clients, after version 0 or 1 of SaslHandshake.
type SASL struct {
	// Mechanism is the only one that is supported. If it is empty, all are.
	Mechanism string
	// Begin is called for each handshake.
	Begin func() SASLStep
	// Lifetime is the time after which a client must authenticate again, or 0 if it need not.
	Lifetime time.Duration

	Accepted atomic.Int32
	Rejected atomic.Int32
}

// Handler returns the handler for one connection. It passes all requests but those of SASL to next.
func (s *SASL) Handler(next Handler) Handler {
	var step SASLStep
	return func(r Request) Response {
		switch {
		case r.Key == kmsg.SASLHandshake:
			step = s.Begin()
			return s.handshake(r, step)
		case r.Key == kmsg.SASLAuthenticate && step != nil:
			return s.authenticate(r, step)
		default:
			return next(r)
		}
	}
}

func (s *SASL) handshake(r Request, step SASLStep) Response {
	var request kmsg.SASLHandshakeRequest
	if r.DecodeInto(&request) != nil {
		return Response{Close: true}
	}
	if s.Mechanism != "" && request.Mechanism != s.Mechanism {
		return r.Answer(&kmsg.SASLHandshakeResponse{ErrorCode: kerr.UnsupportedSaslMechanism.Code})
	}
	response := r.Answer(&kmsg.SASLHandshakeResponse{SupportedMechanisms: []string{request.Mechanism}})
	if r.Version == 0 {
		response.Then = func(conn net.Conn) { s.exchangeFrames(conn, step) }
	}
	return response
}

func (s *SASL) authenticate(r Request, step SASLStep) Response {
	var request kmsg.SASLAuthenticateRequest
	if r.DecodeInto(&request) != nil {
		return Response{Close: true}
	}
	reply, done, err := step(request.SASLAuthBytes)
	s.count(done, err)
	response := &kmsg.SASLAuthenticateResponse{SASLAuthBytes: reply, SessionLifetimeMillis: s.Lifetime.Milliseconds()}
	if err != nil {
		response.ErrorCode = kerr.SaslAuthenticationFailed.Code
		response.ErrorMessage = new(err.Error())
	}
	return r.Answer(response)
}

// exchangeFrames follows SaslHandshake v0, after which the messages are not wrapped in requests. A broker can then only
// reject a client by closing the connection.
func (s *SASL) exchangeFrames(conn net.Conn, step SASLStep) {
	for {
		message, err := ReadFrame(conn, nil)
		if err != nil {
			return
		}
		reply, done, err := step(message)
		s.count(done, err)
		if err != nil {
			_ = conn.Close()
			return
		}
		if WriteFrame(conn, reply) != nil || done {
			return
		}
	}
}

func (s *SASL) count(done bool, err error) {
	switch {
	case err != nil:
		s.Rejected.Add(1)
	case done:
		s.Accepted.Add(1)
	}
}
