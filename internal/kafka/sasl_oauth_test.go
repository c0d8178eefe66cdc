package kafka

import (
	"bufio"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// bearerSession accepts one token.
type bearerSession struct{ want func() string }

func (s bearerSession) step(clientMessage []byte) ([]byte, bool, error) {
	if string(clientMessage) == "\x01" {
		return nil, true, errors.New("wrong token") // after the error challenge
	}
	if string(clientMessage) != s.want() {
		return []byte(`{"status":"invalid_token"}`), false, nil
	}
	return nil, true, nil
}

// endpoint is a token endpoint that returns numbered tokens.
type endpoint struct {
	*httptest.Server
	secret   string
	life     int // expires_in in seconds; 0 to omit it
	given    atomic.Int32
	requests atomic.Int32
}

func newEndpoint(t *testing.T, start func(http.Handler) *httptest.Server) *endpoint {
	t.Helper()
	e := &endpoint{secret: "hunter2", life: 3600}
	e.Server = start(e)
	t.Cleanup(e.Close)
	return e
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.requests.Add(1)
	w.Header().Set("Content-Type", "application/json")
	id, secret, _ := r.BasicAuth()
	if id != "evenkeel" || secret != e.secret || r.FormValue("grant_type") != "client_credentials" || r.FormValue("scope") != "kafka metrics" {
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error": "invalid_client", "error_description": "no client with secret %s"}`, secret)
		return
	}
	expires := ""
	if e.life != 0 {
		expires = fmt.Sprintf(`, "expires_in": %d`, e.life)
	}
	fmt.Fprintf(w, `{"access_token": "token-%d", "token_type": "Bearer"%s}`, e.given.Add(1), expires)
}

// token returns the last token.
func (e *endpoint) token() string { return fmt.Sprint("token-", e.given.Load()) }

func (e *endpoint) sasl() config.SASL {
	return config.SASL{Mechanism: config.OAuthBearer, OAuth: config.OAuth{
		TokenURL: e.URL + "/token", ClientID: "evenkeel", ClientSecret: "hunter2", Scopes: []string{"kafka", "metrics"},
	}}
}

func TestOAuthLogin(t *testing.T) {
	e := newEndpoint(t, httptest.NewServer)
	c := e.sasl()
	c.OAuth.Extensions = map[string]string{"logicalCluster": "lkc-1", "traceId": "7"}
	login := newLogin(t, c)
	broker := newFakeSASLBroker(t, "OAUTHBEARER", func() saslSession {
		return bearerSession{func() string {
			return "n,,\x01auth=Bearer " + e.token() + "\x01logicalCluster=lkc-1\x01traceId=7\x01\x01"
		}}
	})
	for range 3 {
		if _, err := logInTo(t, login, broker.addr, sarama.SASLHandshakeV1); err != nil {
			t.Fatal(err)
		}
	}
	// With OAUTHBEARER, sarama always uses SaslHandshake v1.
	if _, err := logInTo(t, login, broker.addr, sarama.SASLHandshakeV0); err != nil {
		t.Fatal(err)
	}
	if broker.loginCount() != 4 || e.given.Load() != 1 {
		t.Errorf("got %d logins with %d tokens, want 4 with 1", broker.loginCount(), e.given.Load())
	}
}

func TestRejectedToken(t *testing.T) {
	e := newEndpoint(t, httptest.NewServer)
	broker := newFakeSASLBroker(t, "OAUTHBEARER", func() saslSession { return bearerSession{func() string { return "another" }} })
	if _, err := logInTo(t, newLogin(t, e.sasl()), broker.addr, sarama.SASLHandshakeV1); !errors.Is(err, sarama.ErrSASLAuthenticationFailed) {
		t.Errorf("got %v", err)
	}
}

// Before its login expires, a connection renews it with a new token.
func TestOAuthLoginRenewal(t *testing.T) {
	e := newEndpoint(t, httptest.NewServer)
	e.life = -1 // each login needs a new token
	broker := newFakeSASLBroker(t, "OAUTHBEARER", func() saslSession {
		return bearerSession{func() string { return "n,,\x01auth=Bearer " + e.token() + "\x01\x01" }}
	})
	broker.Lifetime = time.Millisecond
	client, err := logInTo(t, newLogin(t, e.sasl()), broker.addr, sarama.SASLHandshakeV1)
	if err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(patience); broker.loginCount() < 3; {
		if _, err := client.ListGroups(&sarama.ListGroupsRequest{}); err != nil {
			t.Fatal(err)
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %d logins", broker.loginCount())
		}
	}
	if given := e.given.Load(); given < int32(broker.loginCount()) {
		t.Errorf("got %d logins with %d tokens, want a new one for each", broker.loginCount(), given)
	}
}

func TestTokenEndpointCAFile(t *testing.T) {
	e := newEndpoint(t, func(h http.Handler) *httptest.Server {
		s := httptest.NewUnstartedServer(h)
		s.Config.ErrorLog = log.New(io.Discard, "", 0) // suppress the client's certificate errors
		s.StartTLS()
		return s
	})
	c := e.sasl()
	login := func() error { return newLogin(t, c)(t.Context(), sarama.NewConfig()) }
	var credentials *credentialsError
	var unknown x509.UnknownAuthorityError
	if err := login(); !errors.As(err, &credentials) || !errors.As(credentials.err, &unknown) {
		t.Errorf("unknown CA: got error %v", err)
	}
	c.OAuth.CAFile = filepath.Join(t.TempDir(), "ca.pem")
	if err := login(); err == nil || !strings.Contains(err.Error(), c.OAuth.CAFile) {
		t.Errorf("missing CA file: got error %v", err)
	}
	if err := os.WriteFile(c.OAuth.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: e.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := login(); err != nil {
		t.Errorf("known CA: got error %v", err)
	}
}

func TestReplacedClientSecretFile(t *testing.T) {
	e := newEndpoint(t, httptest.NewServer)
	c := e.sasl()
	c.OAuth.ClientSecret = ""
	c.OAuth.ClientSecretFile = filepath.Join(t.TempDir(), "secret")
	fetch := oauthTokens(c.OAuth)
	for _, e.secret = range []string{"before", "after"} {
		if err := os.WriteFile(c.OAuth.ClientSecretFile, []byte(e.secret+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := fetch(t.Context()); err != nil || got.AccessToken != e.token() || time.Until(got.Expiry) < time.Minute {
			t.Errorf("secret %s: got %+v, %v", e.secret, got, err)
		}
	}
	e.life = 0
	if got, err := fetch(t.Context()); err != nil || !got.Expiry.IsZero() {
		t.Errorf("no expires_in: got %+v, %v", got, err)
	}
}

func TestTokenFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	fetch := oauthTokens(config.OAuth{TokenFile: file})
	if _, err := fetch(t.Context()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: got error %v", err)
	}
	tokens := newTokenCache(fetch)
	for _, token := range []string{"before", "after"} {
		if err := os.WriteFile(file, []byte(token+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := tokens.get(t.Context()); err != nil || got != token {
			t.Errorf("got %+v, error %v, want %s", got, err, token)
		}
	}
}

func TestTokenEndpointError(t *testing.T) {
	e := newEndpoint(t, httptest.NewServer)
	c := e.sasl()
	c.OAuth.ClientSecret = "hunter3"
	err := newLogin(t, c)(t.Context(), sarama.NewConfig())
	want := "credentials for OAUTHBEARER: token endpoint " + e.URL + `/token: status 401 Unauthorized: "invalid_client": "no client with secret `
	if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "hunter3") {
		t.Errorf("got %v", err)
	}
	var credentials *credentialsError
	if !errors.As(err, &credentials) || errors.Unwrap(credentials) != nil {
		t.Errorf("got %#v", err)
	}
}

// The error is a single short line without secrets, whatever the endpoint returns.
func TestTokenEndpointInvalidResponses(t *testing.T) {
	elsewhere := newEndpoint(t, httptest.NewServer)
	page := "<html>\n" + strings.Repeat("hunter2 ", 1000)
	for name, handle := range map[string]http.HandlerFunc{
		"status 502 Bad Gateway": func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadGateway)
			fmt.Fprint(w, page)
		},
		"status 307 Temporary Redirect": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere.URL, http.StatusTemporaryRedirect)
		},
		"status 400 Bad Request": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprintf(w, `{"error": "a\nb", "error_description": %q}`, page)
		},
		"": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, page) },
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(handle)
			defer server.Close()
			c := elsewhere.sasl()
			c.OAuth.TokenURL = server.URL
			err := newLogin(t, c)(t.Context(), sarama.NewConfig())
			if err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), server.URL) {
				t.Fatalf("got %v", err)
			}
			if text := err.Error(); len(text) > 500 || strings.Contains(text, "\n") || strings.Contains(text, "hunter2") {
				t.Errorf("invalid error text: %s", text)
			}
		})
	}
	if elsewhere.requests.Load() != 0 {
		t.Error("client secret sent to another URL")
	}
}

// An endpoint that is no HTTP server may repeat the request, which Go's client quotes.
func TestTokenEndpointRepeatsRequest(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			if request, err := http.ReadRequest(bufio.NewReader(conn)); err == nil {
				body, _ := io.ReadAll(request.Body)
				fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\n%s %s\r\n\r\n", request.Header.Get("Authorization"), body)
			}
			_ = conn.Close()
		}
	}()
	c := config.SASL{Mechanism: config.OAuthBearer, OAuth: config.OAuth{TokenURL: "http://" + listener.Addr().String(), ClientID: "evenkeel", ClientSecret: "hunter2"}}
	err = newLogin(t, c)(t.Context(), sarama.NewConfig())
	if err == nil || security.Redact(err.Error(), "hunter2") != err.Error() {
		t.Errorf("got %v", err)
	}
}

func TestTokenEndpointTimeout(t *testing.T) {
	release := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-release
	}))
	defer server.Close()
	defer close(release)
	c := config.SASL{Mechanism: config.OAuthBearer, OAuth: config.OAuth{TokenURL: server.URL, ClientID: "evenkeel", ClientSecret: "hunter2"}}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	err := newLogin(t, c)(ctx, sarama.NewConfig())
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "token endpoint "+server.URL) {
		t.Errorf("got %v", err)
	}
}

// The query and the user of the URL may contain secrets.
func TestTokenURLIsRedacted(t *testing.T) {
	const query = "subscription-key=hunter4&x=1"
	e := newEndpoint(t, httptest.NewServer)
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprintf(w, `{"error": "invalid_request", "error_description": "not at %s"}`, r.RequestURI)
	}))
	t.Cleanup(echo.Close)
	const stopped = "http://" + refusingAddr
	for name, tt := range map[string]struct{ url, want string }{
		"refused":         {stopped + "/token?" + query, "token endpoint " + stopped + "/token: "},
		"repeated":        {echo.URL + "/token?" + query, "token endpoint " + echo.URL + "/token: status 400 Bad Request: "},
		"with a fragment": {stopped + "/token?" + query + "#hunter4", "token endpoint " + stopped + "/token: "},
		"with a user":     {strings.Replace(stopped, "//", "//me:hunter4@", 1), "token endpoint " + stopped + ": "},
		"not a URL":       {"http://[hunter4", "token endpoint (invalid token_url): "},
	} {
		c := e.sasl()
		c.OAuth.TokenURL = tt.url
		err := newLogin(t, c)(t.Context(), sarama.NewConfig())
		if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "hunter4") {
			t.Errorf("%s: %v, want %s", name, err, tt.want)
		}
	}
	if e.requests.Load() != 0 {
		t.Error("request to another endpoint")
	}
}
