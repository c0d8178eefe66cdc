package kafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/IBM/sarama"
	"golang.org/x/oauth2"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/security"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// TestRejectedLoginIsRedacted checks errors that repeat the credentials.
func TestRejectedLoginIsRedacted(t *testing.T) {
	conf := sarama.NewConfig()
	conf.Net.SASL.Password = "hunter2"
	reject := func(message string) error {
		return security.RedactError(fmt.Errorf("%w: %s", sarama.ErrSASLAuthenticationFailed, message), secretsIn(conf)...)
	}
	err := reject("who is me:hunter2?")
	if strings.Contains(err.Error(), "hunter") || !hasCode(err, sarama.ErrSASLAuthenticationFailed) {
		t.Errorf("got error %v, want one without the password", err)
	}
	if err := reject("Invalid username or password"); !strings.Contains(err.Error(), "Invalid username or password") {
		t.Errorf("got error %v, want the broker's message", err)
	}
	provider := &tokenProvider{tokens: newTokenCache(func(context.Context) (*oauth2.Token, error) {
		return &oauth2.Token{AccessToken: "a.b.c"}, nil
	})}
	conf.Net.SASL.TokenProvider = provider
	if _, err := provider.Token(); err != nil {
		t.Fatal(err)
	}
	if err := reject("Bearer a.b.c is wrong"); strings.Contains(err.Error(), "a.b.c") {
		t.Errorf("got error %v, want one without the token", err)
	}
}

// Renewed logins (KIP-368) may also be rejected with a message that repeats the
// credentials.
func TestRejectedRenewalIsRedacted(t *testing.T) {
	for name, call := range map[string]func(context.Context, *Client, Node) error{
		"Probe": func(ctx context.Context, c *Client, n Node) error {
			_, err := c.Probe(ctx, n)
			return err
		},
		"ListGroups":     allCalls[keyListGroups],
		"DescribeGroups": allCalls[keyDescribeGroups],
	} {
		var logins atomic.Int32
		f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
			switch r.Key {
			case keyAPIVersions:
				return apiVersionsResponse(map[int16]int16{keyListOffsets: 1, keyListGroups: 0, keyDescribeGroups: 0, keySaslHandshake: 1, keySaslAuthenticate: 1})
			case keySaslHandshake:
				return saslResponse(r, 0)
			case keySaslAuthenticate:
				if logins.Add(1) == 1 {
					return new(message).int16(0).int16(-1).blob(nil).int64(1).response() // lifetime of 1 ms
				}
				return new(message).int16(58).str("who is evenkeel:secret?").blob(nil).int64(0).response()
			case keyListGroups:
				return new(message).int16(0).int32(0).response()
			default:
				return emptyListOffsets()
			}
		})
		c, _ := newLoginClient(t)
		ctx := testContext(t)
		err := call(ctx, c, f.node(5))
		for err == nil && ctx.Err() == nil {
			err = call(ctx, c, f.node(5)) // until the login expires
		}
		if f.Accepted() != 1 || logins.Load() != 2 {
			t.Errorf("%s: %d logins over %d connections, want a renewal", name, logins.Load(), f.Accepted())
		}
		if err == nil || strings.Contains(err.Error(), "secret?") || !strings.Contains(err.Error(), "(redacted") || Status(err) != cluster.BrokerAuthError {
			t.Errorf("%s: got error %v, status %s", name, err, Status(err))
		}
	}
}

// The text of an error code is not redacted, even if it contains the password.
func TestErrorCodesAreNotRedacted(t *testing.T) {
	conf := sarama.NewConfig()
	conf.Net.SASL.Password = "kafka"
	l := &brokerConn{saramaConf: conf}
	for _, err := range []error{nil, sarama.ErrNotController, fmt.Errorf("%w", sarama.ErrClusterAuthorizationFailed)} {
		if got := l.redact(err); !errors.Is(got, err) || fmt.Sprint(got) != fmt.Sprint(err) {
			t.Errorf("%v was redacted to %v", err, got)
		}
	}
	err := sarama.Wrap(sarama.ErrClusterAuthorizationFailed, errors.New("kafka is no password"))
	if got := l.redact(err); strings.Contains(got.Error(), "no password") || !IsUnauthorized(got) {
		t.Errorf("got error %v", got)
	}
	if got := new(brokerConn).redact(err); got.Error() != err.Error() {
		t.Errorf("without a login: %v", got)
	}
}

// Error messages of other requests may contain credentials as well.
func TestRequestErrorIsRedacted(t *testing.T) {
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		switch r.Key {
		case keyAPIVersions:
			return apiVersionsResponse(map[int16]int16{keyReassignments: 0, keySaslHandshake: 1, keySaslAuthenticate: 1})
		case keyReassignments: // tagged fields; throttle time; error, message; topics; tagged fields
			return new(message).int8(0).int32(0).int16(31).compact("evenkeel:secret may not").int8(1).int8(0).response()
		default:
			return saslResponse(r, 0)
		}
	})
	c, _ := newLoginClient(t)
	_, err := c.Reassignments(testContext(t), f.node(5))
	if err == nil || strings.Contains(err.Error(), ":secret") || !IsUnauthorized(err) {
		t.Errorf("got error %v", err)
	}
}
