package zookeeper

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

const (
	authOp = 100
	// authRequired is the error code for all requests if the server only serves clients that
	// authenticate with other schemes. It also closes the session.
	authRequired = -124
	// deniedPause is how long to wait before sending denied credentials to the same server
	// again. Every attempt creates a session, which is a write, and may lock the account.
	deniedPause = 30 * time.Second
)

var (
	errCredentials  = errors.New("no credentials")
	errAuthRequired = errors.New("server requires authentication: set zookeeper.sasl, or check enforce.auth.schemes on the server")
)

// AuthFunc prepares the login to a server. It is called for each connection, so credentials may
// change. Its error must not contain secrets.
type AuthFunc func(server string) (*Login, error)

// Login authenticates a connection.
type Login struct {
	credentials string // to recognize them after they have been denied
	run         func(exchange) error
}

// exchange sends an authentication request and returns the body of the response.
type exchange func(op uint32, body []byte) ([]byte, error)

var noLogin = &Login{run: func(exchange) error { return nil }}

// NewAuth returns the configured authentication, or nil if there is none.
func NewAuth(c config.ZooKeeper) AuthFunc {
	switch {
	case c.Auth.Username != "":
		return func(string) (*Login, error) {
			password, err := config.ReadSecret("", c.Auth.PasswordFile)
			return digestLogin(c.Auth.Username + ":" + password), err
		}
	case c.SASL.Mechanism == config.DigestMD5:
		return func(string) (*Login, error) {
			password, err := config.ReadSecret(c.SASL.Password, c.SASL.PasswordFile)
			return digestMD5Login(c.SASL.Username, password), err
		}
	case c.SASL.Mechanism == config.GSSAPI:
		return (&kerberos{account: c.SASL.Account()}).login
	}
	return nil
}

// digestLogin returns a login with the scheme digest.
func digestLogin(credentials string) *Login {
	const scheme = "digest"
	body := binary.BigEndian.AppendUint32(nil, 0) // an unused type
	body = appendBytes(body, []byte(scheme))
	body = appendBytes(body, []byte(credentials))
	return &Login{credentials: credentials, run: func(send exchange) error {
		_, err := send(authOp, body)
		return err
	}}
}

// appendBytes appends a field with its length.
func appendBytes(b, field []byte) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(field))), field...)
}

// authenticator prepares logins, and remembers which ones servers denied.
type authenticator struct {
	prepare AuthFunc // nil for no authentication

	mu     sync.Mutex
	denied map[attempt]retry.Backoff
}

// attempt identifies a login to a server.
type attempt struct{ server, credentials string }

// login returns the login to a server. The error is that of the last attempt if it was denied recently.
func (a *authenticator) login(server string) (*Login, error) {
	login := noLogin
	if a.prepare != nil {
		var err error
		login, err = a.prepare(server)
		if err != nil {
			return nil, fmt.Errorf("%w for ZooKeeper: %w", errCredentials, err)
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.denied[attempt{server, login.credentials}].Check(time.Now()); err != nil {
		return nil, err
	}
	return login, nil
}

// remember records an attempt if the server denied it.
func (a *authenticator) remember(made attempt, err error) {
	if !errors.Is(err, zk.ErrAuthFailed) && !errors.Is(err, errAuthRequired) {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.denied = lazymap.Put(a.denied, made, retry.Backoff{Err: err, Due: time.Now().Add(deniedPause)})
}
