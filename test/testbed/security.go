package testbed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/IBM/sarama"
)

// SASL mechanisms of a Listener.
const (
	mechanismPlain       = "PLAIN"
	mechanismScram256    = "SCRAM-SHA-256"
	mechanismScram512    = "SCRAM-SHA-512"
	mechanismOAuthBearer = "OAUTHBEARER"
	mechanismGSSAPI      = "GSSAPI"
)

// Protocols of a Listener.
const (
	protocolSSL           = "SSL"
	protocolSASLPlaintext = "SASL_PLAINTEXT"
	protocolSASLSSL       = "SASL_SSL"
)

// Listener is an additional listener of every broker for clients that authenticate. Brokers and
// the testbed keep using the plain one.
type Listener struct {
	// Name is the listener name in capitals, such as "SECURE".
	Name string
	// Protocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.
	Protocol string
	// ClientAuth requires a client certificate of the cluster's PKI, for SSL and SASL_SSL.
	ClientAuth bool
	// Mechanisms are the enabled SASL mechanisms: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512,
	// OAUTHBEARER, and GSSAPI.
	Mechanisms []string
}

func (l Listener) tls() bool { return l.Protocol == protocolSSL || l.Protocol == protocolSASLSSL }
func (l Listener) sasl() bool {
	return l.Protocol == protocolSASLPlaintext || l.Protocol == protocolSASLSSL
}

// security has the services that authentication needs. Those that no listener needs are nil.
type security struct {
	pki       *PKI
	tokens    *TokenEndpoint
	kdc       *KDC
	listeners map[string][]string // by listener name, in the order of brokers
	// zookeepers are the TLS addresses of the ZooKeeper servers.
	zookeepers []string
}

// PKI returns the cluster's certificate authority, or nil if neither a listener nor ZooKeeper uses
// TLS.
func (c *Cluster) PKI() *PKI { return c.security.pki }

// Tokens returns the token endpoint for Spec.OAuthClients, or nil if no listener has OAUTHBEARER.
// Stop closes it.
func (c *Cluster) Tokens() *TokenEndpoint { return c.security.tokens }

// KDC returns the Kerberos server, or nil if no listener has GSSAPI. Stop stops it. The brokers'
// principal is kafka/127.0.0.1.
func (c *Cluster) KDC() *KDC { return c.security.kdc }

// Listener returns the brokers' addresses on a listener of Spec.Listeners, or nil if the name is
// unknown. The caller owns the slice.
func (c *Cluster) Listener(name string) []string { return slices.Clone(c.security.listeners[name]) }

// offers reports whether any listener has a mechanism.
func (s Spec) offers(mechanism string) bool {
	return slices.ContainsFunc(s.Listeners, func(l Listener) bool { return slices.Contains(l.Mechanisms, mechanism) })
}

// startSecurity starts the services that the brokers' listeners need.
func (c *Cluster) startSecurity(ctx context.Context) error {
	c.security.listeners = make(map[string][]string)
	if err := c.startPKI(ctx); err != nil {
		return err
	}
	if c.spec.offers(mechanismOAuthBearer) {
		tokens, err := StartTokenEndpoint(c.security.pki, c.spec.OAuthClients)
		if err != nil {
			return err
		}
		c.security.tokens = tokens
		c.cleanup(tokens.Close)
	}
	if c.spec.offers(mechanismGSSAPI) || c.spec.ZooKeeperSASL == mechanismGSSAPI {
		if err := c.startKDC(ctx); err != nil {
			return err
		}
	}
	if err := c.startZooKeeperSASL(ctx); err != nil {
		return err
	}
	if c.spec.ZooKeeperTLS {
		c.spec.ZooKeeperProperties = c.zooKeeperSettings(c.spec.ZooKeeperProperties)
	}
	c.spec.Properties = c.brokerSettings(c.spec.Properties)
	return nil
}

// startPKI creates certificates if a listener, ZooKeeper, or the token endpoint needs them.
func (c *Cluster) startPKI(ctx context.Context) error {
	listeners := slices.ContainsFunc(c.spec.Listeners, Listener.tls) || c.spec.Proxies && !c.release.hasNamedListeners()
	if !listeners && !c.spec.ZooKeeperTLS && !c.spec.offers(mechanismOAuthBearer) {
		return nil
	}
	var err error
	c.security.pki, err = newPKI(filepath.Join(c.dir, "pki"), cmp.Or(c.spec.CertificateLifetime, certificateLifetime))
	if err != nil {
		return err
	}
	if listeners && !c.release.readsPEM() {
		return c.security.pki.javaStores(ctx)
	}
	return nil
}

// brokerPrincipal is the service name and the advertised host, from which clients derive the
// principal.
const brokerPrincipal = "kafka/127.0.0.1"

func (c *Cluster) startKDC(ctx context.Context) error {
	var err error
	c.security.kdc, err = StartKDC(ctx, filepath.Join(c.dir, "kdc"))
	if err != nil {
		return err
	}
	c.cleanup(c.security.kdc.Stop)
	if err := c.security.kdc.AddPrincipal(ctx, brokerPrincipal, ""); err != nil {
		return err
	}
	_, err = c.security.kdc.Keytab(ctx, brokerPrincipal)
	return err
}

// brokerOptions returns additional JVM flags for brokers.
func (c *Cluster) brokerOptions() []string {
	options := slices.Clone(c.spec.BrokerOptions)
	if c.security.kdc != nil {
		options = append(options, "-Djava.security.krb5.conf="+c.security.kdc.ConfigFile())
	}
	return options
}

func isScram(mechanism string) bool {
	_, ok := scramMechanisms[mechanism]
	return ok
}

// addListeners adds the spec's listeners to a broker's settings and returns their addresses in the
// same order.
func (c *Cluster) addListeners(p map[string]string) []string {
	var addrs []string
	for _, l := range c.spec.Listeners {
		addr := loopback(c.ports.next())
		addrs = append(addrs, addr)
		for _, key := range []string{"listeners", "advertised.listeners"} {
			if p[key] != "" {
				p[key] += "," + l.Name + "://" + addr
			}
		}
	}
	return addrs
}

// brokerSettings returns the spec's broker settings merged with those for authentication and
// authorization.
func (c *Cluster) brokerSettings(properties map[string]string) map[string]string {
	p := c.spec.authorizerProperties(c.release)
	proxied := c.spec.Proxies && c.release.hasNamedListeners()
	if len(c.spec.Listeners) > 0 || proxied {
		protocols := "PLAINTEXT:PLAINTEXT"
		if c.release.kraft() {
			protocols += ",CONTROLLER:PLAINTEXT"
		}
		if proxied {
			protocols += "," + proxyListener + ":PLAINTEXT"
		}
		for _, l := range c.spec.Listeners {
			protocols += "," + l.Name + ":" + l.Protocol
			maps.Copy(p, c.listenerProperties(l))
		}
		p["listener.security.protocol.map"] = protocols
	}
	maps.Copy(p, properties)
	return p
}

// listenerProperties returns the settings of one listener.
func (c *Cluster) listenerProperties(l Listener) map[string]string {
	prefix := "listener.name." + strings.ToLower(l.Name) + "."
	p := make(map[string]string)
	if l.tls() {
		c.addStores(p, prefix)
		p[prefix+"ssl.client.auth"] = "none"
		if l.ClientAuth {
			p[prefix+"ssl.client.auth"] = "required"
		}
	}
	if !l.sasl() {
		return p
	}
	p[prefix+"sasl.enabled.mechanisms"] = strings.Join(l.Mechanisms, ",")
	for _, mechanism := range l.Mechanisms {
		own := prefix + strings.ToLower(mechanism) + "."
		p[own+"sasl.jaas.config"] = c.jaas(mechanism)
		if mechanism == mechanismGSSAPI {
			p[prefix+"sasl.kerberos.service.name"] = "kafka"
			// Map principals to their first component. The default rule requires the JVM's default
			// realm, which old releases fail to detect.
			p[prefix+"sasl.kerberos.principal.to.local.rules"] = "RULE:[1:$1],RULE:[2:$1]"
		}
	}
	return p
}

// readsPEM reports whether the release supports PEM certificates.
func (r kafkaRelease) readsPEM() bool { return r.protocol.IsAtLeast(sarama.V2_7_0_0) }

// addStores adds the server's key and the authority's certificate to a listener's settings.
func (c *Cluster) addStores(p map[string]string, prefix string) {
	pki := c.security.pki
	if !c.release.readsPEM() {
		p[prefix+"ssl.keystore.type"] = "PKCS12"
		p[prefix+"ssl.keystore.location"] = pki.keyStore12()
		p[prefix+"ssl.keystore.password"] = storePassword
		p[prefix+"ssl.key.password"] = storePassword
		p[prefix+"ssl.truststore.type"] = "PKCS12"
		p[prefix+"ssl.truststore.location"] = pki.trustStore12()
		p[prefix+"ssl.truststore.password"] = storePassword
		return
	}
	p[prefix+"ssl.keystore.type"] = "PEM"
	// Pass the key as text: in files, releases before 3.0 require encrypted keys.
	p[prefix+"ssl.keystore.key"] = string(pki.serverKey)
	p[prefix+"ssl.keystore.certificate.chain"] = string(pki.serverCert)
	p[prefix+"ssl.truststore.type"] = "PEM"
	p[prefix+"ssl.truststore.location"] = pki.CAFile
}

// jaas returns the JAAS configuration of a mechanism.
func (c *Cluster) jaas(mechanism string) string {
	const kafka = "org.apache.kafka.common.security."
	switch mechanism {
	case mechanismPlain:
		line := kafka + "plain.PlainLoginModule required"
		for _, user := range slices.Sorted(maps.Keys(c.spec.Users)) {
			line += fmt.Sprintf(" user_%s=%q", user, c.spec.Users[user])
		}
		return line + ";"
	case mechanismOAuthBearer:
		return kafka + "oauthbearer.OAuthBearerLoginModule required;"
	case mechanismGSSAPI:
		// The keytab is created by startKDC.
		return c.keytabJAAS(c.security.kdc.keytabFile(brokerPrincipal), brokerPrincipal) + ";"
	default:
		return kafka + "scram.ScramLoginModule required;"
	}
}
