package testbed

import (
	"context"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/go-zookeeper/zk"
)

const (
	// zooKeeperPrincipal has a name, because newer clients look up the name of an address.
	zooKeeperPrincipal = "zookeeper/localhost"
	// superuser is the testbed's account in ZooKeeper, which may change everything.
	superuser  = "super:super"
	digestJAAS = "org.apache.zookeeper.server.auth.DigestLoginModule required"
)

// startZooKeeperSASL prepares logins to ZooKeeper for Spec.ZooKeeperSASL.
func (c *Cluster) startZooKeeperSASL(ctx context.Context) error {
	if c.spec.ZooKeeperSASL == "" {
		return nil
	}
	server := digestJAAS
	client := digestJAAS + fmt.Sprintf(" username=%q password=%q", "kafka", c.spec.Users["kafka"])
	for _, user := range slices.Sorted(maps.Keys(c.spec.Users)) {
		server += fmt.Sprintf(" user_%s=%q", user, c.spec.Users[user])
	}
	if c.spec.ZooKeeperSASL == mechanismGSSAPI {
		err := c.security.kdc.AddPrincipal(ctx, zooKeeperPrincipal, "")
		if err != nil {
			return err
		}
		keytab, err := c.security.kdc.Keytab(ctx, zooKeeperPrincipal)
		if err != nil {
			return err
		}
		server = c.keytabJAAS(keytab, zooKeeperPrincipal)
		client = c.keytabJAAS(c.security.kdc.keytabFile(brokerPrincipal), brokerPrincipal)
		c.spec.ZooKeeperOptions = append(slices.Clone(c.spec.ZooKeeperOptions), "-Djava.security.krb5.conf="+c.security.kdc.ConfigFile(),
			"-Dzookeeper.security.auth_to_local=RULE:[1:$1] RULE:[2:$1]") // users without host and realm
	}
	file := filepath.Join(c.dir, "zookeeper.jaas")
	if err := os.WriteFile(file, fmt.Appendf(nil, "Server { %s; };\nClient { %s; };\n", server, client), 0o600); err != nil {
		return fmt.Errorf("testbed: logins to ZooKeeper: %w", err)
	}
	hash := sha1.Sum([]byte(superuser))
	login := "-Djava.security.auth.login.config=" + file
	c.spec.ZooKeeperOptions = append(slices.Clone(c.spec.ZooKeeperOptions), login,
		"-Dzookeeper.DigestAuthenticationProvider.superDigest=super:"+base64.StdEncoding.EncodeToString(hash[:]))
	if c.spec.ZooKeeperSASL != mechanismGSSAPI {
		// ZooKeeper 3.9.6 and later reject DIGEST-MD5 in FIPS mode, which is their default.
		c.spec.ZooKeeperOptions = append(c.spec.ZooKeeperOptions, "-Dzookeeper.fips-mode=false")
	}
	c.spec.BrokerOptions = append(slices.Clone(c.spec.BrokerOptions), login)
	c.spec.ZooKeeperProperties = merged(
		map[string]string{"authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider"},
		c.spec.ZooKeeperProperties,
	)
	c.spec.Properties = merged(map[string]string{"zookeeper.set.acl": "true"}, c.spec.Properties)
	return nil
}

func (c *Cluster) keytabJAAS(keytab, principal string) string {
	return fmt.Sprintf("com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=%q principal=%q",
		keytab, principal+"@"+c.security.kdc.Realm())
}

func merged(defaults, settings map[string]string) map[string]string {
	maps.Copy(defaults, settings)
	return defaults
}

// authorize gives the testbed's connection all permissions.
func (c *Cluster) authorize(conn *zk.Conn) {
	if c.spec.ZooKeeperSASL == "" {
		return
	}
	if err := conn.AddAuth("digest", []byte(superuser)); err != nil && !errors.Is(err, zk.ErrClosing) {
		panic("testbed: " + err.Error())
	}
}
