package testbed

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"

	"github.com/IBM/sarama"
	"github.com/go-zookeeper/zk"
	"github.com/xdg-go/scram"
)

// scramMechanisms maps mechanisms to sarama's constants.
var scramMechanisms = map[string]sarama.ScramMechanismType{
	mechanismScram256: sarama.SCRAM_MECHANISM_SHA_256,
	mechanismScram512: sarama.SCRAM_MECHANISM_SHA_512,
}

// scramIterations is Kafka's minimum.
const scramIterations = 4096

// SetPassword changes a user's password for all SCRAM mechanisms of the listeners. The PLAIN
// password does not change. It returns when every responsive broker accepts the new password and
// none the old one. Existing connections and Spec.Users are not affected.
func (c *Cluster) SetPassword(ctx context.Context, user, password string) error {
	return c.setPasswords(ctx, map[string]string{user: password})
}

// setPasswords creates or changes SCRAM credentials, and returns when every user can log in to
// every responsive broker.
func (c *Cluster) setPasswords(ctx context.Context, users map[string]string) error {
	if !c.release.storesPasswords() {
		if err := c.writePasswords(ctx, users); err != nil {
			return fmt.Errorf("testbed: set the passwords: %w", err)
		}
		return c.awaitScram(ctx, users)
	}
	for mechanism := range scramMechanisms {
		if len(users) == 0 || !c.spec.offers(mechanism) {
			continue
		}
		// Send one request per mechanism: KRaft rejects requests with duplicate users.
		if err := c.upsert(ctx, credentials(mechanism, users)); err != nil {
			return fmt.Errorf("testbed: set the passwords for %s: %w", mechanism, err)
		}
	}
	return c.awaitScram(ctx, users)
}

// storesPasswords reports whether brokers support AlterUserScramCredentials.
func (r kafkaRelease) storesPasswords() bool { return r.protocol.IsAtLeast(sarama.V2_7_0_0) }

// writePasswords writes SCRAM credentials to ZooKeeper, as kafka-configs.sh of old releases does.
func (c *Cluster) writePasswords(ctx context.Context, users map[string]string) error {
	mechanisms := map[string]scram.HashGeneratorFcn{mechanismScram256: scram.SHA256, mechanismScram512: scram.SHA512}
	maps.DeleteFunc(mechanisms, func(mechanism string, _ scram.HashGeneratorFcn) bool { return !c.spec.offers(mechanism) })
	if len(mechanisms) == 0 {
		return nil
	}
	for user, password := range users {
		config := make(map[string]string)
		for mechanism, hash := range mechanisms {
			credential, err := storedCredential(hash, user, password)
			if err != nil {
				return fmt.Errorf("user %s: %w", user, err)
			}
			config[mechanism] = credential
		}
		if err := c.writeUser(ctx, user, config); err != nil {
			return err
		}
	}
	return nil
}

// storedCredential returns a credential in the format of Kafka's ScramCredentialUtils.
func storedCredential(hash scram.HashGeneratorFcn, user, password string) (string, error) {
	client, err := hash.NewClientUnprepped(user, password, "")
	if err != nil {
		return "", err
	}
	salt := rand.Text()
	stored, err := client.GetStoredCredentialsWithError(scram.KeyFactors{Salt: salt, Iters: scramIterations})
	if err != nil {
		return "", err
	}
	encode := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("salt=%s,stored_key=%s,server_key=%s,iterations=%d",
		encode([]byte(salt)), encode(stored.StoredKey), encode(stored.ServerKey), scramIterations), nil
}

// writeUser replaces a user's settings in ZooKeeper and notifies the brokers.
func (c *Cluster) writeUser(ctx context.Context, user string, config map[string]string) error {
	settings, err := json.Marshal(map[string]any{"version": 1, "config": config})
	if err != nil {
		return err
	}
	name := "/config/users/" + user
	err = c.createZnode(ctx, name, settings)
	if errors.Is(err, zk.ErrNodeExists) {
		err = c.setZnode(ctx, name, settings, -1)
	}
	if err != nil {
		return err
	}
	change, err := json.Marshal(map[string]any{"version": 2, "entity_path": "users/" + user})
	if err != nil {
		return err
	}
	_, err = onZnode(ctx, c, "/config/changes/config_change_", func(conn *zk.Conn, path string) (string, error) {
		return conn.Create(path, change, zk.FlagSequence, zk.WorldACL(zk.PermAll))
	})
	return err
}

// awaitScram waits until the users can log in to every responsive broker with every SCRAM
// mechanism it supports.
func (c *Cluster) awaitScram(ctx context.Context, users map[string]string) error {
	return c.waitFor(ctx, "wait until the SCRAM users can log in", func() error {
		for _, l := range c.spec.Listeners {
			if err := c.tryScram(l, users); err != nil {
				return err
			}
		}
		return nil
	})
}

func (c *Cluster) upsert(ctx context.Context, credentials []sarama.AlterUserScramCredentialsUpsert) error {
	return c.withAdmin(ctx, func(admin sarama.ClusterAdmin) error {
		results, err := admin.UpsertUserScramCredentials(credentials)
		for _, r := range results {
			if r.ErrorCode != sarama.ErrNoError {
				return fmt.Errorf("user %s: %w", r.User, r.ErrorCode)
			}
		}
		return err
	})
}

// credentials returns the users' credentials for one mechanism.
func credentials(mechanism string, users map[string]string) []sarama.AlterUserScramCredentialsUpsert {
	var out []sarama.AlterUserScramCredentialsUpsert
	for user, password := range users {
		out = append(out, sarama.AlterUserScramCredentialsUpsert{
			Name:       user,
			Mechanism:  scramMechanisms[mechanism],
			Iterations: scramIterations,
			Salt:       []byte(rand.Text()),
			Password:   []byte(password),
		})
	}
	return out
}

// tryScram logs the users in to every responsive broker with each SCRAM mechanism of a listener.
func (c *Cluster) tryScram(l Listener, users map[string]string) error {
	for _, mechanism := range l.Mechanisms {
		if !isScram(mechanism) {
			continue
		}
		for user, password := range users {
			conf, err := c.loginConfig(l, mechanism, user, password)
			if err != nil {
				return permanent{err}
			}
			for i, addr := range c.Listener(l.Name) {
				if !c.brokers[i].responsive() {
					continue
				}
				if err := tryLogin(addr, conf); err != nil {
					return fmt.Errorf("user %s at %s: %w", user, addr, err)
				}
			}
		}
	}
	return nil
}

// tryLogin connects to a broker, including TLS and SASL if configured.
func tryLogin(addr string, conf *sarama.Config) error {
	b := sarama.NewBroker(addr)
	if err := b.Open(conf); err != nil {
		return err
	}
	if _, err := b.Connected(); err != nil {
		return err // nothing to close
	}
	return b.Close()
}

// loginConfig returns sarama's configuration for a login with a password.
func (c *Cluster) loginConfig(l Listener, mechanism, user, password string) (*sarama.Config, error) {
	conf := c.clientConfig()
	if l.tls() {
		var err error
		conf.Net.TLS.Config, err = c.security.pki.clientTLS("testbed")
		if err != nil {
			return nil, err
		}
		conf.Net.TLS.Enable = true
	}
	conf.Net.SASL.Enable = true
	conf.Net.SASL.Mechanism = sarama.SASLMechanism(mechanism)
	conf.Net.SASL.User = user
	conf.Net.SASL.Password = password
	conf.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient {
		if mechanism == mechanismScram256 {
			return &scramLogin{hash: scram.SHA256}
		}
		return &scramLogin{hash: scram.SHA512}
	}
	return conf, nil
}

// clientTLS returns a TLS configuration with the authority and a client certificate.
func (p *PKI) clientTLS(name string) (*tls.Config, error) {
	ca, err := os.ReadFile(p.CAFile)
	if err != nil {
		return nil, err
	}
	certFile, keyFile, err := p.Client(name)
	if err != nil {
		return nil, err
	}
	cert, err := tls.LoadX509KeyPair(certFile, keyFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS12}, nil
}

// scramLogin implements sarama.SCRAMClient.
type scramLogin struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

// Begin starts a login.
func (s *scramLogin) Begin(user, password, authzID string) error {
	client, err := s.hash.NewClientUnprepped(user, password, authzID)
	if err != nil {
		return err
	}
	s.ClientConversation = client.NewConversation()
	return nil
}
