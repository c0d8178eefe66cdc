package config

import (
	"path/filepath"
	"reflect"
	"testing"
)

func TestLogins(t *testing.T) {
	t.Setenv("EVENKEEL_TEST_SECRET", "hunter2")
	cfg := load(t, "logins")
	kerberos := Kerberos{ServiceName: "kafka", ConfigFile: "/etc/krb5.conf"}
	tls := TLS{
		Enabled: true, CAFile: "testdata/files/ca.pem", CertFile: "testdata/files/cert.pem", KeyFile: "testdata/files/key.pem",
		ServerName: "k1.example.org", InsecureSkipVerify: true,
	}
	for i, want := range []Kafka{
		{
			MinInsyncReplicas: 2,
			SASL: SASL{
				Mechanism: Plain,
				Username:  "me",
				Password:  "hunter2",
				Kerberos:  kerberos,
				Networks:  []string{"10.0.0.0/8", "2001:db8::/32"},
			},
		},
		{
			TLS:  tls,
			SASL: SASL{Mechanism: ScramSHA512, Username: "me", PasswordFile: "testdata/files/secret", Kerberos: kerberos},
		},
		{
			TLS: TLS{Enabled: true, ServerName: "2001:db8::1"},
			SASL: SASL{Mechanism: GSSAPI, Username: "evenkeel/host.example.org", Kerberos: Kerberos{
				ServiceName: "brokers",
				Realm:       "EXAMPLE.ORG",
				ConfigFile:  "testdata/files/krb5.conf",
				KeytabFile:  "testdata/files/keytab",
				DisableFAST: true,
			}},
		},
		{
			SASL: SASL{Mechanism: OAuthBearer, Kerberos: kerberos, OAuth: OAuth{
				TokenURL: "https://login.example.org/token?tenant=a", ClientID: "evenkeel", ClientSecretFile: "testdata/files/secret",
				Scopes: []string{"kafka", "metrics"}, CAFile: "testdata/files/ca.pem", Extensions: map[string]string{"logicalCluster": "lkc-1"},
			}},
		},
		{
			SASL: SASL{Mechanism: OAuthBearer, Kerberos: kerberos, OAuth: OAuth{
				TokenURL: "http://127.0.0.1:8080/token", ClientID: "evenkeel", ClientSecret: "hunter2",
			}},
		},
		{
			SASL: SASL{Mechanism: AWSMSKIAM, Kerberos: kerberos, AWS: AWS{
				Region: "eu-central-1", RoleARN: "arn:aws:iam::123456789012:role/evenkeel", Profile: "kafka",
			}},
		},
	} {
		want.Brokers = []string{"k1:9092"}
		if c := cfg.Clusters[i]; c.ZooKeeper != nil || !reflect.DeepEqual(c.Kafka, want) {
			t.Errorf("%s: got %+v, want %+v", c.Name, c.Kafka, want)
		}
	}
	want := &ZooKeeper{
		Servers: []string{"zk1:2281"}, TLS: tls, Discover: true,
		Auth: ZooKeeperAuth{Username: "me", PasswordFile: "testdata/files/secret"},
		SASL: ZooKeeperSASL{Kerberos: defaultZooKeeperKerberos},
	}
	if got := cfg.Clusters[6].ZooKeeper; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTokenURL(t *testing.T) {
	for text, valid := range map[string]bool{
		"https://a/token":                true,
		"https://a:8443/token?x=y":       true,
		"http://localhost/t":             true,
		"http://127.0.0.2:80/t":          true,
		"http://[::1]:80/t":              true,
		"":                               false,
		"http://a/token":                 false,
		"http://10.0.0.1/t":              false,
		"http://localhost.example.org/t": false,
		"http://127.0.0.1.example.org/":  false,
		"ftp://a/t":                      false,
		"https:///t":                     false,
		"https://a/t#x":                  false,
		"https://me@a/t":                 false,
		"https://me:hunter2@a /t":        false,
	} {
		if err := (OAuth{TokenURL: text, ClientID: "a", ClientSecret: "b"}).validate(); (err == nil) != valid {
			t.Errorf("token_url %q: got error %v", text, err)
		}
	}
}

func TestUnreadableFiles(t *testing.T) {
	dir := t.TempDir()
	for file, valid := range map[string]bool{
		"testdata/files/ca.pem": true, "": false, dir: false, "/dev/null": false, filepath.Join(dir, "none"): false, "a\x00b": false,
	} {
		if err := validFile("key_file", file); (err == nil) != valid {
			t.Errorf("validFile(%q): got error %v", file, err)
		}
	}
}
