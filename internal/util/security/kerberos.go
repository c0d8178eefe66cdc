package security

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"github.com/evenkeel/evenkeel/internal/config"
)

// KerberosClient returns a client for the mechanism GSSAPI that has not logged in yet. Errors name the
// file that cannot be used.
func KerberosClient(c config.SASL) (*client.Client, error) {
	k := c.Kerberos
	settings, err := loadKrb5Conf(k.ConfigFile)
	if err != nil {
		return nil, fmt.Errorf("config_file %s: %w", k.ConfigFile, err)
	}
	k.Realm = cmp.Or(k.Realm, settings.LibDefaults.DefaultRealm)
	if k.Realm == "" {
		return nil, fmt.Errorf("config_file %s has no default_realm; set the realm of the principal", k.ConfigFile)
	}
	fast := client.DisablePAFXFAST(k.DisableFAST)
	if k.KeytabFile != "" {
		keys, err := loadKeytab(k.KeytabFile)
		if err != nil {
			return nil, fmt.Errorf("keytab_file %s: %w", k.KeytabFile, err)
		}
		return client.NewWithKeytab(c.Username, k.Realm, keys, settings, fast), nil
	}
	password, err := config.ReadSecret(c.Password, c.PasswordFile)
	if err != nil {
		return nil, err
	}
	return client.NewWithPassword(c.Username, k.Realm, password, settings, fast), nil
}

// loadKeytab drops the library's error, which contains keys.
func loadKeytab(path string) (*keytab.Keytab, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	keys := new(keytab.Keytab)
	if keys.Unmarshal(data) != nil {
		return nil, errors.New("invalid keytab")
	}
	return keys, nil
}
