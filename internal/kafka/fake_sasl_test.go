package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/config"
)

// API keys.
const (
	saslKeyMetadata     = 3
	saslKeyListGroups   = 16
	saslKeyHandshake    = 17
	saslKeyAuthenticate = 36
)

// saslSession is the server side of a login.
type saslSession interface {
	// step returns the response to a client message, or an error to reject the login.
	step(clientMessage []byte) (response []byte, done bool, err error)
}

// fakeSASLBroker supports one SASL mechanism, with SaslHandshake v0 and v1, and returns an
// empty list of groups.
type fakeSASLBroker struct {
	addr      string
	mechanism string
	begin     func() saslSession
	lifetime  time.Duration // session lifetime; 0 for none

	mu     sync.Mutex
	logins int // successful logins
}

func newFakeSASLBroker(t *testing.T, mechanism string, begin func() saslSession) *fakeSASLBroker {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f := &fakeSASLBroker{addr: listener.Addr().String(), mechanism: mechanism, begin: begin}
	var handlers sync.WaitGroup
	handlers.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			handlers.Go(func() {
				defer conn.Close()
				if err := f.serve(conn); err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, errRefused) {
					t.Errorf("fake broker: %v", err)
				}
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		handlers.Wait()
	})
	return f
}

// errRefused closes the connection, as brokers do with SaslHandshake v0.
var errRefused = errors.New("refused")

func (f *fakeSASLBroker) loginCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.logins
}

// serve handles one connection.
func (f *fakeSASLBroker) serve(conn net.Conn) error {
	session := f.begin()
	for {
		request, err := readSASLFrame(conn)
		if err != nil {
			return err
		}
		key := int16(binary.BigEndian.Uint16(request))
		version := int16(binary.BigEndian.Uint16(request[2:]))
		client := int(binary.BigEndian.Uint16(request[8:]))
		body := request[10+client:]
		var response []byte
		switch {
		case key == saslKeyHandshake:
			code := uint16(0)
			if clientMessage := string(body[2:]); clientMessage != f.mechanism {
				code = uint16(sarama.ErrUnsupportedSASLMechanism)
			}
			response = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(nil, code), 0)
			if version == 0 {
				if err := writeSASLFrame(conn, append(request[4:8:8], response...)); err != nil {
					return err
				}
				if err := f.legacyLogin(conn, session); err != nil {
					return err
				}
				continue
			}
			session = f.begin() // renewal
		case key == saslKeyAuthenticate && version == 1:
			response = f.authenticate(session, body[4:])
		case key == saslKeyMetadata && f.loginCount() > 0:
			response = metadataV0Response().Body
		case key == saslKeyListGroups && version == 0 && f.loginCount() > 0:
			response = make([]byte, 6)
		default:
			return errors.New("unexpected request")
		}
		if err := writeSASLFrame(conn, append(request[4:8:8], response...)); err != nil {
			return err
		}
	}
}

// authenticate returns the body of a SaslAuthenticate v1 response.
func (f *fakeSASLBroker) authenticate(session saslSession, clientMessage []byte) []byte {
	reply, done, err := session.step(clientMessage)
	code := uint16(0)
	message := ""
	if err != nil {
		code = uint16(sarama.ErrSASLAuthenticationFailed)
		message = err.Error()
	}
	f.recordLogin(done && err == nil)
	out := binary.BigEndian.AppendUint16(nil, code)
	out = append(binary.BigEndian.AppendUint16(out, uint16(len(message))), message...)
	out = append(binary.BigEndian.AppendUint32(out, uint32(len(reply))), reply...)
	return binary.BigEndian.AppendUint64(out, uint64(f.lifetime.Milliseconds()))
}

// legacyLogin handles a login after SaslHandshake v0.
func (f *fakeSASLBroker) legacyLogin(conn net.Conn, session saslSession) error {
	for {
		clientMessage, err := readSASLFrame(conn)
		if err != nil {
			return err
		}
		reply, done, err := session.step(clientMessage)
		if err != nil {
			return errRefused
		}
		f.recordLogin(done)
		if err := writeSASLFrame(conn, reply); err != nil || done {
			return err
		}
	}
}

func (f *fakeSASLBroker) recordLogin(success bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if success {
		f.logins++
	}
}

func readSASLFrame(r io.Reader) ([]byte, error) {
	var size [4]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return nil, err
	}
	frame := make([]byte, binary.BigEndian.Uint32(size[:]))
	_, err := io.ReadFull(r, frame)
	return frame, err
}

func writeSASLFrame(w io.Writer, frame []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
	return err
}

// newLogin returns the login for a configuration.
func newLogin(t *testing.T, c config.SASL) Login {
	t.Helper()
	login, err := NewLogin(c)
	if err != nil || login == nil {
		t.Fatalf("no login: %v", err)
	}
	return login
}

// logInTo connects with sarama. The connection is closed when the test ends.
func logInTo(t *testing.T, login Login, addr string, handshake int16) (*sarama.Broker, error) {
	t.Helper()
	conf := sarama.NewConfig()
	conf.Version = sarama.V2_2_0_0
	conf.ApiVersionsRequest = false
	conf.Net.DialTimeout = patience
	conf.Net.ReadTimeout = patience
	conf.Net.WriteTimeout = patience
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := login(ctx, conf); err != nil {
		return nil, err
	}
	conf.Net.SASL.Version = handshake
	broker := sarama.NewBroker(addr)
	if err := broker.Open(conf); err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = broker.Close() })
	connected, err := broker.Connected()
	if err == nil && !connected {
		err = sarama.ErrNotConnected
	}
	return broker, err
}
