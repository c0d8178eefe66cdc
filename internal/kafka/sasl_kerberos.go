package kafka

import (
	"context"
	"reflect"

	"github.com/IBM/sarama"
	promconfig "github.com/prometheus/common/config"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// kerberosLogin returns a Kerberos login. It reads the files first, so that a missing one is not taken for a rejected
// login.
func kerberosLogin(c config.SASL) Login {
	k := c.Kerberos
	return func(_ context.Context, conf *sarama.Config) error {
		client, err := security.KerberosClient(c)
		if err != nil {
			return err
		}
		gss := sarama.GSSAPIConfig{
			KerberosConfigPath: k.ConfigFile,
			ServiceName:        k.ServiceName,
			Username:           c.Username,
			Realm:              client.Credentials.Domain(),
			DisablePAFXFAST:    k.DisableFAST,
		}
		if k.KeytabFile != "" {
			gss.AuthType = sarama.KRB5_KEYTAB_AUTH
			gss.KeyTabPath = k.KeytabFile
		} else {
			gss.AuthType = sarama.KRB5_USER_AUTH
			gss.Password = client.Credentials.Password()
		}
		conf.Net.SASL.Mechanism = sarama.SASLTypeGSSAPI
		conf.Net.SASL.GSSAPI = gss
		return nil
	}
}

// useOwnKerberosClient makes a broker read krb5.conf as the rest of evenkeel does. Sarama's own client fails on the
// file of RHEL 9, and the field for another one is in a part of the broker that is not exported.
func useOwnKerberosClient(b *sarama.Broker) {
	field := reflect.ValueOf(b).Elem().FieldByName("kerberosAuthenticator")
	authenticator := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*sarama.GSSAPIKerberosAuth)
	authenticator.NewKerberosClientFunc = newKerberosClient
}

func newKerberosClient(c *sarama.GSSAPIConfig) (sarama.KerberosClient, error) {
	client, err := security.KerberosClient(config.SASL{
		Username: c.Username,
		Password: promconfig.Secret(c.Password),
		Kerberos: config.Kerberos{Realm: c.Realm, ConfigFile: c.KerberosConfigPath, KeytabFile: c.KeyTabPath, DisableFAST: c.DisablePAFXFAST},
	})
	if err != nil {
		return nil, err
	}
	return &sarama.KerberosGoKrb5Client{Client: *client}, nil
}
