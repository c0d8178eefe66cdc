package security

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestKrb5Conf has the settings of RHEL 9 that gokrb5 refuses, and a realm in several files.
func TestKrb5Conf(t *testing.T) {
	files := map[string]string{
		"krb5.conf": `includedir DIR/conf.d/
includedir /does/not/exist
[logging]
    kdc = FILE:/var/log/krb5kdc.log
[libdefaults]
    dns_canonicalize_hostname = fallback
    qualify_shortname = ""
    default_realm = TOO.LATE
    default_tkt_enctypes = aes
    ticket_lifetime = 24h
[realms]
#EXAMPLE.ORG = {
  EXAMPLE.ORG =
  {
    v4_instance_convert = {
      kdc = nested
    }
    auth_to_local = RULE:[1:$1@$0](^.{3}@EXAMPLE.ORG$)s/@.*//
    kdc = second.example.org:750
  }
[domain_realm]
  .example.org = EXAMPLE.ORG
`,
		"conf.d/realm":         "include DIR/krb5.conf\n[libdefaults]\ndefault_realm = EXAMPLE.ORG\n[realms]\nEXAMPLE.ORG = {\nkdc = first.example.org\n}\n",
		"conf.d/realm.rpmsave": "[realms]\nEXAMPLE.ORG = {\nkdc = old.example.org\n}\n",
	}
	for _, lineEnd := range []string{"\n", "\r\n"} {
		dir := t.TempDir()
		if err := os.Mkdir(filepath.Join(dir, "conf.d"), 0o700); err != nil {
			t.Fatal(err)
		}
		for name, text := range files {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.NewReplacer("DIR", dir, "\n", lineEnd).Replace(text)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		c, err := loadKrb5Conf(filepath.Join(dir, "krb5.conf"))
		if err != nil {
			t.Fatal(err)
		}
		if c.LibDefaults.DefaultRealm != "EXAMPLE.ORG" || len(c.LibDefaults.DefaultTktEnctypeIDs) == 0 || c.ResolveRealm("k1.example.org") != "EXAMPLE.ORG" {
			t.Errorf("got %+v", c)
		}
		if want := []string{"first.example.org:88", "second.example.org:750"}; len(c.Realms) != 1 || !slices.Equal(c.Realms[0].KDC, want) {
			t.Errorf("realms %+v, want one with %v", c.Realms, want)
		}
	}
}

func TestKrb5ConfSpellings(t *testing.T) {
	for list, want := range map[string][]int32{
		"aes256-cts-hmac-sha1-96, rc4-hmac": {18, 23},
		"AES256-CTS rc4":                    {18, 23},
		"aes rc4-hmac":                      {18, 17, 20, 19, 23},
		"DEFAULT -des3 -aes128-cts +rc4":    {18, 20, 19, 23},
	} {
		path := filepath.Join(t.TempDir(), "krb5.conf")
		text := "[libdefaults]\nforwardable = on\nudp_preference_limit = 65535\ndefault_tkt_enctypes = " + list
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := loadKrb5Conf(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.LibDefaults.DefaultTktEnctypeIDs; !slices.Equal(got, want) || !c.LibDefaults.Forwardable {
			t.Errorf("%s: got %v, want %v and forwardable tickets", list, got, want)
		}
	}
}

func TestKrb5ConfInUTF16(t *testing.T) {
	data := []byte{0xff, 0xfe}
	for _, c := range []byte("[libdefaults]\r\ndefault_realm = EXAMPLE.ORG\r\n") {
		data = append(data, c, 0)
	}
	path := filepath.Join(t.TempDir(), "krb5.conf")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if settings, err := loadKrb5Conf(path); err != nil || settings.LibDefaults.DefaultRealm != "EXAMPLE.ORG" {
		t.Errorf("got %+v, %v", settings, err)
	}
}
