//go:build cluster

package acceptance

import (
	wire "encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/xdg-go/scram"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
	"github.com/evenkeel/evenkeel/test/util/fakeserver"
)

// startTCPServer handles connections with serve until the test ends, and returns its address.
func startTCPServer(t *testing.T, serve func(net.Conn) error) string {
	t.Helper()
	// Serve fails when the client disconnects.
	return fakeserver.New(t, fakeserver.Listen(t), func(conn net.Conn) { _ = serve(conn) }).Addr().String()
}

// echo returns all received data, which is the worst case for error messages.
func echo(conn net.Conn) error {
	_, err := io.Copy(conn, conn)
	return err
}

// startSASLBroker starts a broker that only knows how to authenticate clients, and returns its address. It echoes all
// other requests.
func startSASLBroker(t *testing.T, sasl *fakekafka.SASL) string {
	t.Helper()
	versions := fakekafka.Versions{Newest: map[kmsg.Key]int16{kmsg.ApiVersions: 0, kmsg.SASLHandshake: 1, kmsg.SASLAuthenticate: 1}}
	handle := func(r fakekafka.Request) fakekafka.Response {
		if r.Key == kmsg.ApiVersions {
			return versions.Respond(r, nil)
		}
		return fakekafka.Response{Body: r.Frame[8:]}
	}
	return fakeserver.New(t, fakeserver.Listen(t), func(conn net.Conn) {
		b := fakekafka.Broker{Errorf: t.Errorf, Handle: sasl.Handler(handle)}
		b.Serve(conn)
	}).Addr().String()
}

// acceptAll accepts any credentials in one step.
func acceptAll() fakekafka.SASLStep {
	return func([]byte) ([]byte, bool, error) { return nil, true, nil }
}

// rejectWithEcho rejects the login and includes the received data in the error.
func rejectWithEcho() fakekafka.SASLStep {
	return func(said []byte) ([]byte, bool, error) { return nil, false, fmt.Errorf("not you: %q %x", said, said) }
}

// scramServer returns the server side of SCRAM for one password.
func scramServer(t *testing.T, hash scram.HashGeneratorFcn, password string) func() fakekafka.SASLStep {
	t.Helper()
	client, err := hash.NewClient("evenkeel", password, "")
	must(t, err)
	stored, err := client.GetStoredCredentialsWithError(scram.KeyFactors{Salt: "salt", Iters: 4096})
	must(t, err)
	server, err := hash.NewServer(func(string) (scram.StoredCredentials, error) { return stored, nil })
	must(t, err)
	return func() fakekafka.SASLStep {
		conversation := server.NewConversation()
		return func(said []byte) ([]byte, bool, error) {
			answer, err := conversation.Step(string(said))
			return []byte(answer), conversation.Done() && conversation.Valid(), err
		}
	}
}

// fakeZooKeeper accepts sessions and rejects all authentication requests.
type fakeZooKeeper struct{ denied atomic.Int32 }

func (f *fakeZooKeeper) serve(conn net.Conn) error {
	greeting, err := fakekafka.ReadFrame(conn, nil)
	if err != nil || len(greeting) < 28 {
		return err // an unsupported four-letter command
	}
	timeout := greeting[12:16]
	err = fakekafka.WriteFrame(conn, make([]byte, 4), timeout, []byte{0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 16}, make([]byte, 16), []byte{0})
	if err != nil {
		return err
	}
	for {
		request, err := fakekafka.ReadFrame(conn, nil)
		if err != nil || len(request) < 8 {
			return err
		}
		const auth = 100
		const authFailed = -115
		if wire.BigEndian.Uint32(request[4:]) != auth {
			continue
		}
		f.denied.Add(1)
		code := int32(authFailed)
		if err := fakekafka.WriteFrame(conn, request[:4], make([]byte, 8), wire.BigEndian.AppendUint32(nil, uint32(code)), request); err != nil {
			return err
		}
	}
}

// startTokenServer starts a token endpoint. Below /refuse, it returns the request in the error.
func startTokenServer(t *testing.T, token string) (url string, issued *atomic.Int32) {
	t.Helper()
	issued = new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		w.Header().Set("Content-Type", "application/json")
		if strings.HasPrefix(r.URL.Path, "/refuse") {
			w.WriteHeader(http.StatusUnauthorized)
			user, secret, _ := r.BasicAuth()
			fmt.Fprintf(
				w,
				`{"error": "invalid_client", "error_description": %q}`,
				fmt.Sprint(string(body), " ", r.Header.Get("Authorization"), " ", user, " ", secret),
			)
			return
		}
		issued.Add(1)
		fmt.Fprintf(w, `{"access_token": %q, "token_type": "bearer", "expires_in": 600}`, token)
	}))
	t.Cleanup(server.Close)
	return server.URL, issued
}
