package kafka

import (
	"context"
	"net"
	"testing"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
	"github.com/evenkeel/evenkeel/test/util/fakeserver"
)

// saslSession is the server side of a login.
type saslSession interface {
	// step returns the response to a client message, or an error to reject the login.
	step(clientMessage []byte) (response []byte, done bool, err error)
}

// fakeSASLBroker supports one SASL mechanism, with SaslHandshake v0 and v1, and returns an
// empty list of groups.
type fakeSASLBroker struct {
	fakekafka.SASL
	addr string
}

func newFakeSASLBroker(t *testing.T, mechanism string, begin func() saslSession) *fakeSASLBroker {
	t.Helper()
	f := &fakeSASLBroker{Mechanism: mechanism, Begin: func() fakekafka.SASLStep { return begin().step }}
	afterLogin := func(r fakekafka.Request) fakekafka.Response {
		switch {
		case f.loginCount() == 0:
			t.Errorf("got %s before a login", r.Key.Name())
		case r.Key == keyMetadata:
			return metadataV0Response()
		case r.Key == keyListGroups && r.Version == 0:
			return emptyResponse(r)
		default:
			t.Errorf("got unexpected %s v%d", r.Key.Name(), r.Version)
		}
		return fakekafka.Response{Close: true}
	}
	f.addr = fakeserver.New(t, fakeserver.Listen(t), func(conn net.Conn) {
		b := fakekafka.Broker{Errorf: t.Errorf, Handle: f.Handler(afterLogin)}
		b.Serve(conn)
	}).Addr().String()
	return f
}

func (f *fakeSASLBroker) loginCount() int { return int(f.Accepted.Load()) }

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
