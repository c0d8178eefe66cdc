package zookeeper

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/spnego"
	"github.com/jcmturner/gokrb5/v8/types"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/retry"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// kerberos prepares logins with SASL and the mechanism GSSAPI (RFC 4752).
type kerberos struct {
	account config.SASL

	mu sync.Mutex
	// backoff delays logins to the KDC after an error, because some KDCs lock accounts.
	backoff retry.Backoff
}

// login gets a ticket for a server.
func (k *kerberos) login(server string) (*Login, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.backoff.Check(time.Now()); err != nil {
		return nil, err
	}
	client, err := security.KerberosClient(k.account)
	if err != nil {
		return nil, err
	}
	defer client.Destroy()
	if err := client.Login(); err != nil {
		reason, _, _ := strings.Cut(err.Error(), " < ") // from the cause to its causes
		err = fmt.Errorf("log in to Kerberos as %s@%s: %s", k.account.Username, client.Credentials.Domain(), reason)
		k.backoff.Record(time.Now(), err, retry.Fixed(deniedPause))
		return nil, err
	}
	host, _, err := net.SplitHostPort(server)
	if err != nil {
		return nil, err
	}
	principal := k.account.Kerberos.ServiceName + "/" + host
	ticket, key, err := client.GetServiceTicket(principal)
	if err != nil {
		return nil, fmt.Errorf("get a Kerberos ticket for %s: %w", principal, err)
	}
	request, err := spnego.NewKRB5TokenAPREQ(client, ticket, key, []int{gssapi.ContextFlagInteg}, nil)
	if err != nil {
		return nil, err
	}
	token, err := request.Marshal()
	if err != nil {
		return nil, err
	}
	return &Login{credentials: principal, run: func(send exchange) error { return logInWithTicket(send, token, key) }}, nil
}

// noSecurityLayer is the reply to the layers that the server offers: only this one, and no buffer.
var noSecurityLayer = []byte{1, 0, 0, 0}

func logInWithTicket(send exchange, token []byte, key types.EncryptionKey) error {
	layers, err := challenge(send, token)
	if err != nil {
		return err
	}
	var offered gssapi.WrapToken
	if err := offered.Unmarshal(layers, true); err != nil {
		return fmt.Errorf("%w: %w", errBadReply, err)
	}
	if valid, err := offered.Verify(key, keyusage.GSSAPI_ACCEPTOR_SEAL); !valid {
		return fmt.Errorf("%w: %w", errBadReply, err)
	}
	chosen, err := gssapi.NewInitiatorWrapToken(noSecurityLayer, key)
	if err != nil {
		return err
	}
	reply, err := chosen.Marshal()
	if err != nil {
		return err
	}
	_, err = sendToken(send, reply)
	return err
}
