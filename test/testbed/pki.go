package testbed

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"
)

// PKI is a certificate authority with a server certificate for 127.0.0.1 and localhost. It issues
// client certificates on demand. All files are PEM and in one directory. It is safe for concurrent
// use.
type PKI struct {
	dir  string
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	// serverCert and serverKey are the contents of the server's files.
	serverCert, serverKey []byte

	// CAFile is the path of the authority's certificate.
	CAFile string
	// ServerCertFile and ServerKeyFile are the paths of the server's certificate and key.
	ServerCertFile, ServerKeyFile string

	mu      sync.Mutex
	foreign *PKI
}

// NewPKI creates an authority and a server certificate in dir, which it creates if needed.
func NewPKI(dir string) (*PKI, error) { return newPKI(dir, certificateLifetime) }

const certificateLifetime = 24 * time.Hour

func newPKI(dir string, serverLifetime time.Duration) (*PKI, error) {
	p := &PKI{dir: dir, CAFile: filepath.Join(dir, "ca.pem")}
	if err := p.make(serverLifetime); err != nil {
		return nil, fmt.Errorf("testbed: make the certificates in %s: %w", dir, err)
	}
	return p, nil
}

func (p *PKI) make(serverLifetime time.Duration) error {
	if err := os.MkdirAll(p.dir, 0o755); err != nil {
		return err
	}
	template, err := newTemplate("evenkeel testbed CA " + filepath.Base(p.dir))
	if err != nil {
		return err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.KeyUsage = x509.KeyUsageCertSign
	p.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, p.key.Public(), p.key)
	if err != nil {
		return err
	}
	p.cert, err = x509.ParseCertificate(der)
	if err != nil {
		return err
	}
	if err := writePEM(p.CAFile, certBlock(der)); err != nil {
		return err
	}
	p.ServerCertFile, p.ServerKeyFile, err = p.issue("server", "localhost", serverLifetime)
	if err != nil {
		return err
	}
	p.serverCert, err = os.ReadFile(p.ServerCertFile)
	if err != nil {
		return err
	}
	p.serverKey, err = os.ReadFile(p.ServerKeyFile)
	return err
}

// Client returns the paths of a client's certificate and key, which are created on the first call
// for a name. The subject is CN=name, so the Kafka principal is "User:CN=name".
func (p *PKI) Client(name string) (certFile, keyFile string, err error) {
	certFile, keyFile, err = p.issue("client-"+name, name, certificateLifetime)
	if err != nil {
		return "", "", fmt.Errorf("testbed: certificate for the client %s: %w", name, err)
	}
	return certFile, keyFile, nil
}

// ClientCert creates a new certificate and key for a client that expires after validFor, rounded
// to seconds. If validFor is negative, it has already expired. It replaces the files from earlier
// calls of Client or ClientCert for the same name.
func (p *PKI) ClientCert(name string, validFor time.Duration) (certFile, keyFile string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	base := filepath.Join(p.dir, "client-"+name)
	if err := p.sign(base, name, time.Now().Add(validFor)); err != nil {
		return "", "", fmt.Errorf("testbed: certificate for the client %s: %w", name, err)
	}
	return base + certSuffix, base + keySuffix, nil
}

// Untrusted returns a second authority that the cluster does not trust. It is created on the first
// call.
func (p *PKI) Untrusted() (*PKI, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.foreign == nil {
		foreign, err := NewPKI(filepath.Join(p.dir, "foreign"))
		if err != nil {
			return nil, err
		}
		p.foreign = foreign
	}
	return p.foreign, nil
}

const (
	certSuffix = ".crt"
	keySuffix  = ".key"
)

// issue returns the paths of a certificate and its key, and creates them if they do not exist.
func (p *PKI) issue(file, name string, lifetime time.Duration) (certFile, keyFile string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	base := filepath.Join(p.dir, file)
	certFile = base + certSuffix
	keyFile = base + keySuffix
	if _, err := os.Stat(keyStore(base)); err == nil {
		return certFile, keyFile, nil
	}
	return certFile, keyFile, p.sign(base, name, time.Now().Add(lifetime))
}

// sign writes a new certificate and its key to separate files, and both to a combined file for
// Java servers. p.mu must be held.
func (p *PKI) sign(base, name string, until time.Time) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template, err := newTemplate(name)
	if err != nil {
		return err
	}
	template.NotAfter = until
	if until.Before(time.Now()) {
		template.NotBefore = until.Add(-time.Hour)
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	if name == "localhost" {
		template.DNSNames = []string{name}
		template.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)}
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, p.cert, key.Public(), p.key)
	if err != nil {
		return err
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	keyBlock := &pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}
	return errors.Join(
		writePEM(base+certSuffix, certBlock(cert)),
		writePEM(base+keySuffix, keyBlock),
		writePEM(keyStore(base), keyBlock, certBlock(cert)),
	)
}

// serverStore returns the path of the combined file with the server's key and certificate.
func (p *PKI) serverStore() string { return keyStore(filepath.Join(p.dir, "server")) }

func keyStore(base string) string { return base + ".pem" }

func newTemplate(name string) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, err
	}
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    time.Now().Add(-time.Hour),
		NotAfter:     time.Now().Add(certificateLifetime),
	}, nil
}

func certBlock(der []byte) *pem.Block { return &pem.Block{Type: "CERTIFICATE", Bytes: der} }

// writePEM atomically replaces a file that only the current user can read.
func writePEM(file string, blocks ...*pem.Block) error {
	var out []byte
	for _, b := range blocks {
		out = append(out, pem.EncodeToMemory(b)...)
	}
	if err := os.WriteFile(file+".new", out, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// storePassword is required by the PKCS #12 format.
const storePassword = "testbed"

// javaStores writes the server's key and the authority's certificate as PKCS #12 files, for Java
// servers that cannot read PEM.
func (p *PKI) javaStores(ctx context.Context) error {
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		return fmt.Errorf("testbed: %w: it is needed for TLS with Kafka before 2.7; on Debian and Ubuntu: apt-get install openssl", err)
	}
	keytool, err := findJava("keytool")
	if err != nil {
		return err
	}
	err = run(ctx, openssl, "pkcs12", "-export", "-in", p.ServerCertFile, "-inkey", p.ServerKeyFile,
		"-out", p.keyStore12(), "-passout", "pass:"+storePassword)
	if err != nil {
		return fmt.Errorf("testbed: key store: %w", err)
	}
	// Java accepts only trust stores written by its own keytool.
	err = run(ctx, keytool, "-importcert", "-noprompt", "-alias", "ca", "-file", p.CAFile,
		"-keystore", p.trustStore12(), "-storetype", "PKCS12", "-storepass", storePassword)
	if err != nil {
		return fmt.Errorf("testbed: trust store: %w", err)
	}
	return nil
}

func (p *PKI) keyStore12() string   { return filepath.Join(p.dir, "server.p12") }
func (p *PKI) trustStore12() string { return filepath.Join(p.dir, "ca.p12") }
