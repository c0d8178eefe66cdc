package config

import (
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// literalProperties are the credentials that only librdkafka's clients know. Their files have no escapes.
var literalProperties = []string{"sasl.username", "sasl.password", "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.secret"}

// asUTF8 returns the text that a value in UTF-8 had before it was read as Latin-1. Any other value stays as it is.
func asUTF8(value string) string {
	original, err := charmap.ISO8859_1.NewEncoder().String(value)
	if err != nil || !utf8.ValidString(original) {
		return value
	}
	return original
}

// translateLibrdkafkaLogin reads the login of a file without sasl.jaas.config.
func (t *translation) translateLibrdkafkaLogin(mechanism Mechanism) error {
	if alias := t.properties["sasl.mechanisms"]; alias != "" && !strings.EqualFold(alias, string(mechanism)) {
		return errors.New("sasl.mechanisms: differs from sasl.mechanism; remove one of the two")
	}
	has := func(names ...string) bool {
		_, text := t.firstProperty(names...)
		return text != ""
	}
	switch {
	case mechanism == GSSAPI && has("sasl.kerberos.keytab", "sasl.kerberos.principal"):
		return t.translateKerberos("sasl.kerberos.keytab", "sasl.kerberos.principal")
	case mechanism == OAuthBearer && has("sasl.oauthbearer.method", "sasl.oauthbearer.client.id"):
		return t.translateOIDC()
	case mechanism != GSSAPI && mechanism != OAuthBearer && has("sasl.username", "sasl.password"):
		t.copyFirst("sasl.username", "sasl.username")
		t.copyFirst("sasl.password", "sasl.password")
		return nil
	case len(given(t.kafka.SASL, "username", "oauth", "aws")) > 0:
		return nil
	case has("sasl.username"):
		return errors.New("sasl.mechanisms: must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512 with sasl.username")
	}
	return errors.New(jaasProperty + ": required, or librdkafka's sasl.username, sasl.kerberos.keytab or sasl.oauthbearer.client.id; " +
		"evenkeel does not read the file in java.security.auth.login.config")
}

func (t *translation) translateOIDC() error {
	const extensions = "sasl.oauthbearer.extensions"
	for extension := range strings.FieldsFuncSeq(t.properties[extensions], func(r rune) bool { return r == ',' }) {
		name, value, hasValue := strings.Cut(strings.TrimSpace(extension), "=")
		if !hasValue {
			return errors.New(extensions + ": must be a list such as logicalCluster=lkc-1,identityPoolId=pool-1")
		}
		t.set("sasl.oauth.extensions."+name, extensions, value)
	}
	return t.translateOAuth()
}
