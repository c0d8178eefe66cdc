package config

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/netip"

	promconfig "github.com/prometheus/common/config"

	"github.com/evenkeel/evenkeel/internal/config/keystore"
)

// TLS describes an encrypted connection. The files are PEM, JKS or PKCS #12, and read again for each connection.
type TLS struct {
	Enabled bool `yaml:"enabled"`
	// Without CAFile and CA, the system's certificates are trusted.
	CAFile string `yaml:"ca_file"`
	// CertFile has the client certificate, and its key unless there is a KeyFile.
	CertFile string `yaml:"cert_file"`
	KeyFile  string `yaml:"key_file"`

	// These have PEM, instead of the files.
	CA   string            `yaml:"ca"`
	Cert string            `yaml:"cert"`
	Key  promconfig.Secret `yaml:"key"`

	// These open the stores in CAFile and CertFile, and the key. That of the key defaults to that of CertFile.
	CAPassword       promconfig.Secret `yaml:"ca_password"`
	CAPasswordFile   string            `yaml:"ca_password_file"`
	CertPassword     promconfig.Secret `yaml:"cert_password"`
	CertPasswordFile string            `yaml:"cert_password_file"`
	KeyPassword      promconfig.Secret `yaml:"key_password"`
	KeyPasswordFile  string            `yaml:"key_password_file"`

	ServerName         string `yaml:"server_name"`     // name in the certificate; "": the host
	SkipNameCheck      bool   `yaml:"skip_name_check"` // accept any name in a certificate that the CA has signed
	InsecureSkipVerify bool   `yaml:"insecure_skip_verify"`

	// RequireTLS13 is true if a properties file enables no older version.
	RequireTLS13 bool `yaml:"-" digest:"omitzero"`
}

// storeKeys are the keys that Prometheus' HTTP client does not get.
var storeKeys = []string{"ca", "cert", "key", "ca_password", "ca_password_file", "cert_password", "cert_password_file", "key_password", "key_password_file"}

// ClientConfig returns the settings for Prometheus' HTTP client.
func (t TLS) ClientConfig() promconfig.TLSConfig {
	return promconfig.TLSConfig{
		CAFile: t.CAFile, CertFile: t.CertFile, KeyFile: t.KeyFile,
		ServerName: t.ServerName, InsecureSkipVerify: t.InsecureSkipVerify, MinVersion: tls.VersionTLS12,
	}
}

// material is one of the three things that TLS needs, as it is configured.
type material struct {
	// name is the key for PEM. The other keys begin with it.
	name         string
	text         string
	file         string
	password     promconfig.Secret
	passwordFile string
}

func (t TLS) materials() (ca, cert, key material) {
	return material{"ca", t.CA, t.CAFile, t.CAPassword, t.CAPasswordFile},
		material{"cert", t.Cert, t.CertFile, t.CertPassword, t.CertPasswordFile},
		material{"key", string(t.Key), t.KeyFile, t.KeyPassword, t.KeyPasswordFile}
}

func (m material) isSet() bool { return m.text != "" || m.file != "" }

func (m material) hasPassword() bool { return m.password != "" || m.passwordFile != "" }

// sourceKey and passwordKey return the keys that errors name.
func (m material) sourceKey() string {
	if m.text != "" {
		return m.name
	}
	return m.name + "_file"
}

func (m material) passwordKey() string {
	if m.passwordFile != "" {
		return m.name + "_password_file"
	}
	return m.name + "_password"
}

func (m material) readPassword() (string, error) {
	password, err := ReadSecret(m.password, m.passwordFile)
	if err != nil {
		return "", errorAt(m.passwordKey(), "%w", err)
	}
	return password, nil
}

// read reads the text or the file.
func (m material) read() (*keystore.Store, error) {
	password, err := m.readPassword()
	if err != nil {
		return nil, err
	}
	data := []byte(m.text)
	if m.file != "" {
		if err := validFile(m.sourceKey(), m.file); err != nil {
			return nil, err
		}
		data, err = ReadFile(m.file)
		if err != nil {
			return nil, errorAt(m.sourceKey(), "%w", err)
		}
	}
	store, err := keystore.Parse(data, password)
	if errors.Is(err, keystore.ErrPassword) {
		return nil, errorAt(m.passwordKey(), "the store cannot be opened: %w", err)
	}
	if err != nil {
		return nil, errorAt(m.sourceKey(), "%w", err)
	}
	return store, nil
}

func (m material) readCertificates() (*keystore.Store, error) {
	store, err := m.read()
	if err == nil && len(store.Certificates) == 0 {
		return nil, errorAt(m.sourceKey(), "it has no valid certificate")
	}
	return store, err
}

// Roots reads the trusted certificates. It returns nil for those of the system.
func (t TLS) Roots() (*x509.CertPool, error) {
	ca, _, _ := t.materials()
	if !ca.isSet() {
		return nil, nil
	}
	store, err := ca.readCertificates()
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	for _, certificate := range store.Certificates {
		roots.AddCert(certificate)
	}
	return roots, nil
}

// HasCertificate reports whether a client certificate is configured.
func (t TLS) HasCertificate() bool { return t.Cert != "" || t.CertFile != "" }

// KeyPairs reads the client certificates with their keys. Only a store has several.
func (t TLS) KeyPairs() ([]tls.Certificate, error) {
	_, cert, key := t.materials()
	if !cert.isSet() {
		return nil, nil
	}
	// As in Java, a key store without a key means that there is no client certificate.
	if store, err := cert.read(); err == nil && store.IsTrustStore() && !key.isSet() {
		return nil, nil
	}
	certificates, err := cert.readCertificates()
	if err != nil {
		return nil, err
	}
	keys := certificates
	holder := cert
	if key.isSet() {
		holder = key
		keys, err = key.read()
		if err != nil {
			return nil, err
		}
	}
	if !keys.HasKey() && !key.isSet() {
		return nil, errorAt("key_file", "required, because the certificate comes without its private key")
	}
	opener := key
	if !key.hasPassword() {
		opener = cert
	}
	password, err := opener.readPassword()
	if err != nil {
		return nil, err
	}
	pairs, err := keystore.KeyPairs(keys, certificates, password)
	if errors.Is(err, keystore.ErrPassword) {
		return nil, errorAt(key.passwordKey(), "the key cannot be decrypted: %w", err)
	}
	if err != nil {
		return nil, errorAt(holder.sourceKey(), "%w", err)
	}
	return pairs, nil
}

// warning returns that the key store has no effect, or nil.
func (t TLS) warning() error {
	if pairs, err := t.KeyPairs(); err != nil || len(pairs) > 0 || !t.HasCertificate() {
		return nil
	}
	return errorAt("tls.cert_file", "the store has no private key, so evenkeel sends no client certificate")
}

func (t TLS) validate() error {
	if !t.Enabled {
		idle := given(t, append([]string{"server_name", "insecure_skip_verify", "skip_name_check", "ca_file", "cert_file", "key_file"}, storeKeys...)...)
		if len(idle) > 0 {
			return errorAt(idle[0], "has no effect, because tls.enabled is false; set enabled: true or remove it")
		}
		return nil
	}
	if _, err := netip.ParseAddr(t.ServerName); t.ServerName != "" && err != nil && !hostName.MatchString(t.ServerName) {
		return errorAt("server_name", "must be a host name or an IP address without a port, such as k1.example.org")
	}
	for _, name := range []string{"ca", "cert", "key", "ca_password", "cert_password", "key_password"} {
		if len(given(t, name, name+"_file")) > 1 {
			return errorAt(name+"_file", "cannot be combined with %s", name)
		}
	}
	if len(given(t, "key", "key_file")) > 0 && !t.HasCertificate() {
		return errorAt("cert_file", "required with a key: the certificate of the key")
	}
	_, pairsErr := t.KeyPairs()
	_, rootsErr := t.Roots()
	return cmp.Or(pairsErr, rootsErr)
}

// validateForHTTP returns an error unless Prometheus' HTTP client can use the settings.
func (t TLS) validateForHTTP() error {
	if unsupported := given(t, storeKeys...); len(unsupported) > 0 {
		return errorAt(unsupported[0], "only for Kafka and ZooKeeper; use files in PEM format without a password")
	}
	if err := t.validate(); err != nil {
		return err
	}
	if _, err := NewHTTPClient(promconfig.HTTPClientConfig{TLSConfig: t.ClientConfig()}, "alertmanager"); err != nil {
		return errorAt("", "an Alertmanager needs files in PEM format, with the key in key_file: %w", err)
	}
	return nil
}
