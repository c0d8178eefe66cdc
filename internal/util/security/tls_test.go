package security

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

func TestServerCertificate(t *testing.T) {
	ours := newAuthority(t)
	theirs := newAuthority(t)
	withoutName := func(x *x509.Certificate) { x.IPAddresses = nil }
	skipNameCheck := func(c *config.TLS) { c.SkipNameCheck = true }
	f := newFiles(t)
	f.writeCA(t, ours)
	for name, tc := range map[string]struct {
		issuer *authority
		cert   func(*x509.Certificate)
		change func(*config.TLS)
		want   func(error) bool // nil for no error
	}{
		"trusted":  {},
		"wrong CA": {issuer: theirs, want: isType[x509.UnknownAuthorityError]},
		"wrong CA, any": {issuer: theirs, change: func(c *config.TLS) {
			c.CAFile = ""
			c.InsecureSkipVerify = true
		}},
		"system's CAs": {change: func(c *config.TLS) { c.CAFile = "" }, want: isType[x509.UnknownAuthorityError]},
		"expired": {
			cert: func(x *x509.Certificate) { x.NotAfter = time.Now().Add(-time.Minute) },
			want: isType[x509.CertificateInvalidError],
		},
		"not yet valid": {
			cert: func(x *x509.Certificate) { x.NotBefore = time.Now().Add(time.Minute) },
			want: isType[x509.CertificateInvalidError],
		},
		"wrong name": {cert: func(x *x509.Certificate) {
			x.IPAddresses = nil
			x.DNSNames = []string{"k1.example.org"}
		}, want: names("127.0.0.1")},
		"other name": {
			cert: func(x *x509.Certificate) {
				x.IPAddresses = nil
				x.DNSNames = []string{"k1.example.org"}
			},
			change: func(c *config.TLS) { c.ServerName = "k1.example.org" },
		},
		"no name":                        {cert: withoutName, want: isType[x509.HostnameError]},
		"no name, not checked":           {cert: withoutName, change: skipNameCheck},
		"no name, not checked, wrong CA": {cert: withoutName, change: skipNameCheck, issuer: theirs, want: isType[x509.UnknownAuthorityError]},
		"wrong other name":               {change: func(c *config.TLS) { c.ServerName = "k1.example.org" }, want: isType[x509.HostnameError]},
	} {
		t.Run(name, func(t *testing.T) {
			issuer := ours
			if tc.issuer != nil {
				issuer = tc.issuer
			}
			cert := issuer.issue(t, tc.cert)
			addr := serveTLS(t, func() *tls.Config { return &tls.Config{Certificates: []tls.Certificate{cert}} })
			c := config.TLS{Enabled: true, CAFile: f.ca}
			if tc.change != nil {
				tc.change(&c)
			}
			expect(t, dial(t, c, addr), tc.want)
		})
	}
}

func TestDialByName(t *testing.T) {
	ours := newAuthority(t)
	f := newFiles(t)
	f.writeCA(t, ours)
	cert := ours.issue(t, func(x *x509.Certificate) {
		x.IPAddresses = nil
		x.DNSNames = []string{"localhost"}
	})
	serverNames := make(chan string, 1)
	addr := serveTLS(t, func() *tls.Config {
		return &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			serverNames <- hello.ServerName
			return &cert, nil
		}}
	})
	_, port, _ := net.SplitHostPort(addr)
	expect(t, dial(t, config.TLS{Enabled: true, CAFile: f.ca}, "localhost:"+port), nil)
	if got := <-serverNames; got != "localhost" {
		t.Errorf("got server name %q", got)
	}
}

func TestClientCertificate(t *testing.T) {
	ours := newAuthority(t)
	theirs := newAuthority(t)
	server := ours.issue(t, nil)
	for version, number := range map[string]uint16{"TLS 1.2": tls.VersionTLS12, "TLS 1.3": tls.VersionTLS13} {
		addr := serveTLS(t, func() *tls.Config {
			return &tls.Config{
				Certificates: []tls.Certificate{server}, ClientCAs: ours.pool(), ClientAuth: tls.RequireAndVerifyClientCert,
				MinVersion: number, MaxVersion: number,
			}
		})
		for name, tc := range map[string]struct {
			issuer *authority
			want   func(error) bool
		}{
			"trusted": {issuer: ours},
			"missing": {want: isAlert},
			"foreign": {issuer: theirs, want: isAlert},
		} {
			t.Run(version+" "+name, func(t *testing.T) {
				f := newFiles(t)
				f.writeCA(t, ours)
				c := config.TLS{Enabled: true, CAFile: f.ca}
				if tc.issuer != nil {
					f.writeCert(t, tc.issuer.issue(t, nil))
					c.CertFile = f.cert
					c.KeyFile = f.key
				}
				expect(t, dial(t, c, addr), tc.want)
			})
		}
	}
}

func TestMinTLSVersion(t *testing.T) {
	ours := newAuthority(t)
	f := newFiles(t)
	f.writeCA(t, ours)
	cert := ours.issue(t, nil)
	addr := serveTLS(t, func() *tls.Config {
		return &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS11}
	})
	expect(t, dial(t, config.TLS{Enabled: true, CAFile: f.ca}, addr), isAlert)
}

// The authority and all certificates are replaced while the dialer is in use.
func TestReplacedCertificates(t *testing.T) {
	f := newFiles(t)
	var mu sync.Mutex
	var conf *tls.Config
	rotate := func(side *authority) {
		mu.Lock()
		defer mu.Unlock()
		conf = &tls.Config{
			Certificates: []tls.Certificate{side.issue(t, nil)}, ClientCAs: side.pool(), ClientAuth: tls.RequireAndVerifyClientCert,
		}
	}
	addr := serveTLS(t, func() *tls.Config {
		mu.Lock()
		defer mu.Unlock()
		return conf
	})
	c := config.TLS{Enabled: true, CAFile: f.ca, CertFile: f.cert, KeyFile: f.key}

	before := newAuthority(t)
	after := newAuthority(t)
	rotate(before)
	f.writeCA(t, before)
	f.writeCert(t, before.issue(t, nil))
	expect(t, dial(t, c, addr), nil)

	rotate(after)
	expect(t, dial(t, c, addr), isType[x509.UnknownAuthorityError])
	f.writeCA(t, after)
	expect(t, dial(t, c, addr), isAlert) // the old client certificate
	f.writeCert(t, after.issue(t, nil))
	expect(t, dial(t, c, addr), nil)
}

// Invalid files are reported before connecting.
func TestInvalidFiles(t *testing.T) {
	ours := newAuthority(t)
	good := newFiles(t)
	good.writeCA(t, ours)
	good.writeCert(t, ours.issue(t, nil))
	other := newFiles(t)
	other.writeCert(t, ours.issue(t, nil))
	if err := os.WriteFile(other.ca, []byte("no PEM"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		c     config.TLS
		names string // file in the error
	}{
		"CA missing":          {config.TLS{CAFile: "none.pem"}, "none.pem"},
		"CA invalid":          {config.TLS{CAFile: other.ca}, other.ca},
		"certificate missing": {config.TLS{CAFile: good.ca, CertFile: "none.pem", KeyFile: good.key}, "none.pem"},
		"key missing":         {config.TLS{CAFile: good.ca, CertFile: good.cert, KeyFile: "none.pem"}, "none.pem"},
		"certificate invalid": {config.TLS{CAFile: good.ca, CertFile: other.ca, KeyFile: good.key}, other.ca},
		"another key":         {config.TLS{CAFile: good.ca, CertFile: good.cert, KeyFile: other.key}, other.key},
		"key as certificate":  {config.TLS{CAFile: good.ca, CertFile: good.key, KeyFile: good.key}, good.key},
	} {
		tc.c.Enabled = true
		_, err := new(Resolver).Dialer(tc.c)(t.Context(), "tcp", "127.0.0.1:1")
		t.Run(name, func(t *testing.T) { expect(t, err, names(tc.names)) })
	}
}

func TestExpiryOfTheAuthority(t *testing.T) {
	a := newAuthority(t)
	own := a.issue(t, nil)
	addr := serveTLS(t, func() *tls.Config { return &tls.Config{Certificates: []tls.Certificate{own}} })
	expired := *a.cert
	expired.NotAfter = time.Now().Add(-time.Minute)
	der, err := x509.CreateCertificate(rand.Reader, &expired, &expired, a.key.Public(), a.key)
	if err != nil {
		t.Fatal(err)
	}
	for _, skipsName := range []bool{false, true} {
		f := newFiles(t)
		f.writeCA(t, a)
		c := config.TLS{Enabled: true, CAFile: f.ca, SkipNameCheck: skipsName}
		conn, err := new(Resolver).Dialer(c)(t.Context(), "tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		if chain := PeerChain(conn, c); len(chain) != 2 {
			t.Errorf("skip_name_check %v: got %d certificates, want that of the CA too", skipsName, len(chain))
		}
		_ = conn.Close()
		writePEM(t, f.ca, "CERTIFICATE", der)
		if err := dial(t, c, addr); ExpiredAuthority(err) == nil {
			t.Errorf("skip_name_check %v: no expired CA in %v", skipsName, err)
		}
	}
}
