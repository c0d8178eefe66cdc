package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	identificationProperty = "ssl.endpoint.identification.algorithm"
	verificationProperty   = "enable.ssl.certificate.verification"
	versionsProperty       = "ssl.enabled.protocols"
	// systemCAs is librdkafka's name for the certificates of the system.
	systemCAs = "probe"
)

// tlsProperty is a property with its key below kafka.tls.
type tlsProperty struct{ name, key string }

// The properties for the trusted certificates and for the client certificate, in Java's and in librdkafka's clients.
var (
	javaCA       = []tlsProperty{{"ssl.truststore.location", "ca_file"}, {"ssl.truststore.certificates", "ca"}}
	librdkafkaCA = []tlsProperty{{"ssl.ca.location", "ca_file"}, {"ssl.ca.pem", "ca"}}

	javaClient       = []tlsProperty{{"ssl.keystore.location", "cert_file"}, {"ssl.keystore.certificate.chain", "cert"}, {"ssl.keystore.key", "key"}}
	librdkafkaClient = []tlsProperty{
		{"ssl.certificate.location", "cert_file"},
		{"ssl.certificate.pem", "cert"},
		{"ssl.key.location", "key_file"},
		{"ssl.key.pem", "key"},
	}

	tlsPasswords = []tlsProperty{{"ssl.truststore.password", "ca_password"}, {"ssl.keystore.password", "cert_password"}, {"ssl.key.password", "key_password"}}
)

// harmlessTLSProperties can be ignored, because they do not restrict which brokers a client accepts. They select an
// implementation, or apply only to brokers or to Windows.
var harmlessTLSProperties = []string{
	"ssl.allow.dn.changes",
	"ssl.allow.san.changes",
	"ssl.ca.certificate.stores",
	"ssl.client.auth",
	"ssl.engine.id",
	"ssl.keymanager.algorithm",
	"ssl.keystore.type",
	"ssl.principal.mapping.rules",
	"ssl.protocol",
	"ssl.provider",
	"ssl.secure.random.implementation",
	"ssl.trustmanager.algorithm",
	"ssl.truststore.type",
}

var errUnknownTLSProperty = errors.New("evenkeel cannot apply this setting, and ignoring it could weaken the connection; " +
	"check its spelling, or use a copy of the file without it")

func (t *translation) translateTLS() error {
	if t.properties["ssl.ca.location"] == systemCAs {
		delete(t.properties, "ssl.ca.location")
	}
	t.set("tls.key_file", "the key in ssl.keystore.location or ssl.keystore.key", "")
	for _, p := range slices.Concat(t.either(javaCA, librdkafkaCA), t.either(javaClient, librdkafkaClient), tlsPasswords) {
		t.set("tls."+p.key, p.name, t.properties[p.name])
	}
	if algorithm, isSet := t.properties[identificationProperty]; isSet {
		t.set("tls.skip_name_check", identificationProperty, fmt.Sprint(algorithm == "" || strings.EqualFold(algorithm, "none")))
	}
	if text := t.properties[verificationProperty]; text != "" {
		verifies, err := ParseBool(text)
		if err != nil {
			return fmt.Errorf("%s: %w", verificationProperty, err)
		}
		t.set("tls.insecure_skip_verify", verificationProperty, fmt.Sprint(!verifies))
	}
	versions := t.properties[versionsProperty]
	t.kafka.TLS.RequireTLS13 = strings.Contains(versions, "TLSv1.3") && !strings.Contains(versions, "TLSv1.2")
	return t.refuseUnknownTLS()
}

// either returns librdkafka's properties if the file has only those. A file for both kinds of client is read as in Java.
func (t *translation) either(java, librdkafka []tlsProperty) []tlsProperty {
	isSet := func(p tlsProperty) bool { return t.properties[p.name] != "" }
	if slices.ContainsFunc(librdkafka, isSet) && !slices.ContainsFunc(java, isSet) {
		return librdkafka
	}
	return java
}

// refuseUnknownTLS returns an error for a property that may make TLS stricter, such as a revocation list.
func (t *translation) refuseUnknownTLS() error {
	known := slices.Concat(harmlessTLSProperties, []string{identificationProperty, versionsProperty})
	for _, p := range slices.Concat(javaCA, librdkafkaCA, javaClient, librdkafkaClient, tlsPasswords) {
		known = append(known, p.name)
	}
	for _, name := range t.names() {
		if strings.HasPrefix(name, "ssl.") && !slices.Contains(known, name) {
			return fmt.Errorf("%s: %w", name, errUnknownTLSProperty)
		}
	}
	return nil
}
