package kafka

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/retry"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// logIn passes the connection to sarama, which logs in if a login is configured.
func (c *brokerConn) logIn(ctx context.Context, handshake int16) error {
	conf := saramaConfig(existingConnDialer{c.socket})
	if c.cfg.Login != nil {
		if err := security.CheckNetwork(c.socket.RemoteAddr(), c.cfg.LoginNetworks); err != nil {
			return &loginError{err: err}
		}
		switch err := c.cfg.Login(ctx, conf); {
		case err != nil && ctx.Err() != nil:
			return err
		case err != nil:
			return &loginError{err: err}
		}
		c.setSASLVersion(conf, handshake)
		c.saramaConf = conf
	}
	c.socket.legacySASL.Store(c.cfg.Login != nil && conf.Net.SASL.Version == sarama.SASLHandshakeV0)
	defer c.socket.legacySASL.Store(false)
	c.broker = sarama.NewBroker(c.cfg.addr)
	useOwnKerberosClient(c.broker)
	if err := c.broker.Open(conf); err != nil {
		return &loginError{err: err} // invalid configuration
	}
	// Open is asynchronous. Connected waits for it and returns its error.
	connected, err := c.broker.Connected()
	if err == nil && !connected {
		err = sarama.ErrNotConnected
	}
	if c.cfg.Login != nil {
		err = security.RedactError(err, secretsIn(conf)...)
		if security.IsClosed(err) && !c.socket.hasAnswered.Load() {
			err = fmt.Errorf("%w: %w", cluster.ErrDropped, err)
		}
		err = classifyLoginError(ctx, err)
		c.cfg.Observe(apiName(new(kmsg.SASLAuthenticateRequest)), err)
	}
	if c.apiVersions == nil {
		conf.Version = sarama.MaxVersion // later requests are limited by the broker's API versions
	}
	return err
}

// setSASLVersion selects the SaslHandshake version. Sarama derives the SaslAuthenticate
// version from conf.Version, also when it renews a login.
func (c *brokerConn) setSASLVersion(conf *sarama.Config, handshake int16) {
	supportsV1 := c.apiVersions.supports(kmsg.SASLHandshake, 1) && c.apiVersions.supports(kmsg.SASLAuthenticate, 0)
	if c.apiVersions != nil && !supportsV1 {
		handshake = sarama.SASLHandshakeV0
	}
	conf.Net.SASL.Version = handshake
	switch {
	case c.apiVersions.supports(kmsg.SASLAuthenticate, 2):
		conf.Version = sarama.MaxVersion
	case c.apiVersions.supports(kmsg.SASLAuthenticate, 1): // Kafka 2.2 to 2.4
		conf.Version = sarama.V2_4_0_0
	default:
		conf.Version = sarama.V2_1_0_0
	}
}

// loginError is returned if the broker rejected the login.
type loginError struct{ err error }

func (e *loginError) Error() string { return "authentication failed: " + e.err.Error() }
func (e *loginError) Unwrap() error { return e.err }

func (e *loginError) Is(target error) bool { return target == cluster.ErrLoginFailed }

// redact removes credentials from an error that the broker returned. Sarama may renew the
// login during any request (see renewLogin).
func (c *brokerConn) redact(err error) error {
	var code sarama.KError
	if c.saramaConf == nil || errors.As(err, &code) && err.Error() == code.Error() {
		return err // error codes contain no credentials
	}
	return security.RedactError(err, secretsIn(c.saramaConf)...)
}

// secretsIn returns the password and the last token of a connection.
func secretsIn(conf *sarama.Config) []string {
	if conf == nil {
		return nil
	}
	secrets := []string{conf.Net.SASL.Password}
	if p, ok := conf.Net.SASL.TokenProvider.(*tokenProvider); ok {
		token, _ := p.last.Load().(string)
		secrets = append(secrets, token)
	}
	return secrets
}

// classifyLoginError returns a loginError unless the login failed for another reason, such
// as a timeout. Brokers before Kafka 1.0 reject a login by closing the connection.
func classifyLoginError(ctx context.Context, err error) error {
	var timeout interface{ Timeout() bool }
	switch {
	case err == nil, ctx.Err() != nil, errors.As(err, &timeout) && timeout.Timeout(),
		errors.As(err, new(*frameError)), errors.As(err, new(sarama.PacketDecodingError)):
		return err
	default:
		return &loginError{err: err}
	}
}

// isLoginError reports whether a login, or its renewal by sarama, was rejected.
func isLoginError(err error) bool {
	return errors.As(err, new(*loginError)) ||
		hasCode(err, sarama.ErrSASLAuthenticationFailed, sarama.ErrUnsupportedSASLMechanism, sarama.ErrIllegalSASLState)
}

// unsendable is longer than any string that the protocol can encode.
var unsendable = strings.Repeat("x", math.MaxInt16+1)

// renewLogin renews a login that is about to expire (KIP-368). Otherwise the broker would
// close the connection. Sarama does this before its own requests, so it gets a request that
// it cannot encode and therefore does not send.
func (c *brokerConn) renewLogin() error {
	if c.saramaConf == nil || c.saramaConf.Net.SASL.Version == sarama.SASLHandshakeV0 {
		return nil
	}
	_, err := c.broker.DescribeGroups(&sarama.DescribeGroupsRequest{Groups: []string{unsendable}})
	if _, ok := errors.AsType[sarama.PacketEncodingError](err); ok {
		return nil
	}
	return c.redact(err)
}

// Delays between a failed login and the next one.
const (
	// rejectedDelay avoids flooding the broker's log or locking the account.
	rejectedDelay = 30 * time.Second
	// unsentDelay is for missing credentials and closed connections.
	unsentDelay = 15 * time.Second
)

// recordLogin delays the next login after a call whose login has failed. Concurrent failures count as one.
func (c *Client) recordLogin(backoff *retry.Backoff, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	switch {
	case !isLoginError(err) && GotResponse(err):
		*backoff = retry.Backoff{}
	case isLoginError(err) && backoff.Check(now) == nil:
		delay := rejectedDelay
		if errors.As(err, new(*credentialsError)) || closedByPeer(err) {
			delay = unsentDelay
		}
		backoff.Record(now, fmt.Errorf("%w; next attempt after %s", err, now.Add(delay).Format(time.TimeOnly)), retry.Fixed(delay))
	}
}
