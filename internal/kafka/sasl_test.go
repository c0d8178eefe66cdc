package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/xdg-go/scram"

	"github.com/evenkeel/evenkeel/internal/config"
)

// plainSession accepts one user.
type plainSession struct{ user, password string }

func (s plainSession) step(clientMessage []byte) ([]byte, bool, error) {
	if want := "\x00" + s.user + "\x00" + s.password; string(clientMessage) != want {
		return nil, true, errors.New("wrong user or password")
	}
	return nil, true, nil
}

func TestPasswordLogins(t *testing.T) {
	for _, tc := range []struct {
		mechanism config.Mechanism
		begin     func() saslSession
	}{
		{config.Plain, func() saslSession { return plainSession{"evenkeel", "hunter2"} }},
		{config.ScramSHA256, scramServer(t, scram.SHA256, "evenkeel", "hunter2")},
		{config.ScramSHA512, scramServer(t, scram.SHA512, "evenkeel", "hunter2")},
	} {
		for handshake, v := range map[int16]string{sarama.SASLHandshakeV0: "old form", sarama.SASLHandshakeV1: "new form"} {
			t.Run(string(tc.mechanism)+" "+v, func(t *testing.T) {
				broker := newFakeSASLBroker(t, string(tc.mechanism), tc.begin)
				c := config.SASL{Mechanism: tc.mechanism, Username: "evenkeel", Password: "hunter2"}
				if _, err := logInTo(t, newLogin(t, c), broker.addr, handshake); err != nil || broker.loginCount() != 1 {
					t.Errorf("correct password: got error %v, %d logins", err, broker.loginCount())
				}
				for name, change := range map[string]func(*config.SASL){
					"password": func(c *config.SASL) { c.Password = "hunter3" },
					"user":     func(c *config.SASL) { c.Username = "other" },
				} {
					wrong := c
					change(&wrong)
					_, err := logInTo(t, newLogin(t, wrong), broker.addr, handshake)
					if err == nil || broker.loginCount() != 1 {
						t.Errorf("wrong %s accepted", name)
					}
					if handshake == sarama.SASLHandshakeV1 && !errors.Is(err, sarama.ErrSASLAuthenticationFailed) {
						t.Errorf("wrong %s: got error %v", name, err)
					}
				}
			})
		}
	}
}

// A replaced password is used for the next connection.
func TestReplacedPasswordFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	login := newLogin(t, config.SASL{Mechanism: config.Plain, Username: "evenkeel", PasswordFile: file})
	for _, password := range []string{"before", "after"} {
		broker := newFakeSASLBroker(t, "PLAIN", func() saslSession { return plainSession{"evenkeel", password} })
		if err := os.WriteFile(file, []byte(password+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := logInTo(t, login, broker.addr, sarama.SASLHandshakeV1); err != nil {
			t.Errorf("password %s: got error %v", password, err)
		}
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	err := login(t.Context(), sarama.NewConfig())
	var credentials *credentialsError
	if want := "credentials for PLAIN: secret: open " + file + ": no such file or directory"; !errors.As(err, &credentials) || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestNoLogin(t *testing.T) {
	if login, err := NewLogin(config.SASL{}); login != nil || err != nil {
		t.Errorf("no mechanism: got error %v", err)
	}
	if login, err := NewLogin(config.SASL{Mechanism: "EXTERNAL"}); login != nil || err == nil || !strings.Contains(err.Error(), "EXTERNAL") {
		t.Errorf("unknown mechanism: got error %v", err)
	}
}

// Only context errors are unwrapped.
func TestCredentialsErrorUnwrap(t *testing.T) {
	for _, end := range []error{context.Canceled, context.DeadlineExceeded} {
		if err := (&credentialsError{err: fmt.Errorf("token: %w", end)}); !errors.Is(err, end) {
			t.Errorf("%v not unwrapped", end)
		}
	}
	if err := (&credentialsError{err: fmt.Errorf("token: %w", os.ErrNotExist)}); errors.Is(err, os.ErrNotExist) {
		t.Error("unexpected cause unwrapped")
	}
}

// The response to PLAIN with SaslHandshake v0 is empty, which is invalid for all other
// requests.
func TestPlainWithHandshakeV0(t *testing.T) {
	broker := newFakeSASLBroker(t, "PLAIN", func() saslSession { return plainSession{"evenkeel", "hunter2"} })
	login := newLogin(t, config.SASL{Mechanism: config.Plain, Username: "evenkeel", Password: "hunter2"})
	cfg := &dialConfig{Dial: new(net.Dialer).DialContext, Login: login, Observe: func(string, error) {}, addr: broker.addr}
	conn, err := dialConn(testContext(t), cfg, sarama.SASLHandshakeV0)
	if err != nil || broker.loginCount() != 1 {
		t.Fatalf("error %v, %d logins", err, broker.loginCount())
	}
	conn.close()
}

// scramSession is the server of the same library. The example of RFC 7677 below tests the
// client independently.
type scramSession struct{ talk *scram.ServerConversation }

func (s scramSession) step(clientMessage []byte) ([]byte, bool, error) {
	reply, err := s.talk.Step(string(clientMessage))
	return []byte(reply), s.talk.Done(), err
}

func scramServer(t *testing.T, hash scram.HashGeneratorFcn, user, password string) func() saslSession {
	t.Helper()
	client, err := hash.NewClient(user, password, "")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := client.GetStoredCredentialsWithError(scram.KeyFactors{Salt: "salt", Iters: 4096})
	if err != nil {
		t.Fatal(err)
	}
	server, err := hash.NewServer(func(name string) (scram.StoredCredentials, error) {
		if name != user {
			return scram.StoredCredentials{}, errors.New("no such user")
		}
		return stored, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return func() saslSession { return scramSession{server.NewConversation()} }
}

// The client must reject a broker that accepts any password without knowing it.
func TestSCRAMRejectsImpostor(t *testing.T) {
	c := config.SASL{Mechanism: config.ScramSHA256, Username: "evenkeel", Password: "hunter2"}
	broker := newFakeSASLBroker(t, "SCRAM-SHA-256", func() saslSession { return &impostor{} })
	if _, err := logInTo(t, newLogin(t, c), broker.addr, sarama.SASLHandshakeV1); err == nil || broker.loginCount() != 1 {
		t.Errorf("got error %v after %d logins that the broker accepted, want an error after 1", err, broker.loginCount())
	}
}

type impostor struct{ steps int }

func (s *impostor) step(clientMessage []byte) ([]byte, bool, error) {
	s.steps++
	if s.steps == 1 {
		_, nonce, _ := strings.Cut(string(clientMessage), "r=")
		return []byte("r=" + nonce + "more,s=c2FsdA==,i=4096"), false, nil
	}
	return []byte("v=AAAA"), true, nil
}

// Example of RFC 7677, section 3.
func TestSCRAMExample(t *testing.T) {
	client, err := scram.SHA256.NewClient("user", "pencil", "")
	if err != nil {
		t.Fatal(err)
	}
	s := &scramClient{hash: scram.SHA256, ClientConversation: client.WithNonceGenerator(func() string { return "rOprNGfwEbeRWgbNEkqO" }).NewConversation()}
	for _, step := range [][2]string{
		{"", "n,,n=user,r=rOprNGfwEbeRWgbNEkqO"},
		{
			"r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
			"c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
		},
		{"v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", ""},
	} {
		if got, err := s.Step(step[0]); err != nil || got != step[1] {
			t.Errorf("response to %q is %q (%v), want %q", step[0], got, err, step[1])
		}
	}
	if !s.Done() {
		t.Error("conversation is not done")
	}
}

// Sarama validates the combination of settings.
func TestKerberosLogin(t *testing.T) {
	dir := t.TempDir()
	write := func(name string, data []byte) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, data, 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	krb5 := write("krb5.conf", []byte("[libdefaults]\n default_realm = EXAMPLE.ORG\n[realms]\n EXAMPLE.ORG = {\n  kdc = 127.0.0.1:1\n }\n"))
	keys := keytab.New()
	if err := keys.AddEntry("evenkeel", "EXAMPLE.ORG", "hunter2", time.Now(), 1, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
		t.Fatal(err)
	}
	marshalled, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	keyFile := write("keytab", marshalled)
	garbage := write("garbage", []byte("[libdefaults]\n ticket_lifetime = soon\n"))
	sasl := config.SASL{
		Mechanism: config.GSSAPI, Username: "evenkeel",
		Kerberos: config.Kerberos{ServiceName: "kafka", Realm: "EXAMPLE.ORG", ConfigFile: krb5, DisableFAST: true},
	}
	want := sarama.GSSAPIConfig{
		KerberosConfigPath: krb5, ServiceName: "kafka", Username: "evenkeel", Realm: "EXAMPLE.ORG", DisablePAFXFAST: true,
	}

	withKeytab := sasl
	wantKeytab := want
	withKeytab.Kerberos.KeytabFile = keyFile
	wantKeytab.AuthType = sarama.KRB5_KEYTAB_AUTH
	wantKeytab.KeyTabPath = keyFile
	withPassword := sasl
	wantPassword := want
	withPassword.Password = "hunter2"
	wantPassword.AuthType = sarama.KRB5_USER_AUTH
	wantPassword.Password = "hunter2"
	for _, tc := range []struct {
		c    config.SASL
		want sarama.GSSAPIConfig
	}{{withKeytab, wantKeytab}, {withPassword, wantPassword}} {
		conf := sarama.NewConfig()
		if err := newLogin(t, tc.c)(t.Context(), conf); err != nil {
			t.Fatal(err)
		}
		got := conf.Net.SASL.GSSAPI
		if fmt.Sprint(got) != fmt.Sprint(tc.want) || conf.Net.SASL.Mechanism != sarama.SASLTypeGSSAPI || conf.Validate() != nil {
			t.Errorf("got %+v for %s (%v)\nwant %+v", got, conf.Net.SASL.Mechanism, conf.Validate(), tc.want)
		}
	}

	for name, change := range map[string]func(*config.SASL){
		"config_file " + garbage: func(c *config.SASL) { c.Kerberos.ConfigFile = garbage },
		"keytab_file " + garbage: func(c *config.SASL) { c.Kerberos.KeytabFile = garbage },
		"secret: open": func(c *config.SASL) {
			c.Kerberos.KeytabFile = ""
			c.PasswordFile = "nothing"
		},
	} {
		wrong := withKeytab
		change(&wrong)
		err := newLogin(t, wrong)(t.Context(), sarama.NewConfig())
		if err == nil || !strings.HasPrefix(err.Error(), "credentials for GSSAPI: "+name) {
			t.Errorf("got %v, want %s", err, name)
		}
	}
}
