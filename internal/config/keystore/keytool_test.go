//go:build verify

package keystore

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"software.sslmate.com/src/go-pkcs12"
)

// TestCollectorsLogins_FilesOfKeytool has stores as today's Java writes them, and as Java 8 did. Strimzi's are those of
// keytool and OpenSSL.
func TestCollectorsLogins_FilesOfKeytool(t *testing.T) {
	const (
		trust   = "keytool -importcert -noprompt -file middle.pem -keystore out -storepass secret "
		convert = export + "-in chain.pem -inkey client.key -name client; mv out in.p12; " +
			"keytool -importkeystore -srckeystore in.p12 -srcstorepass secret -destkeystore out -deststorepass secret "
		legacy  = "-J-Dkeystore.pkcs12.legacy"
		addCA   = "; keytool -importcert -noprompt -alias other -file stranger.pem -keystore out -storepass secret"
		addKey  = "; keytool -genkeypair -keyalg EC -alias other -dname CN=other -keystore out -storepass secret -keypass another"
		asJKS   = "-deststoretype JKS"
		noCheck = "-J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE -J-Dkeystore.pkcs12.macAlgorithm=NONE"
	)
	w := newWorkshop(t)
	w.run("openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=stranger -keyout stranger.key -out stranger.pem")
	w.test(t, map[string]recipe{
		"trust store":                      {trust + addCA, "secret", ""},
		"trust store of Java 8":            {trust + legacy, "secret", ""},
		"trust store without a password":   {trust + noCheck, "", ""},
		"JKS trust store":                  {trust + "-storetype JKS", "secret", ""},
		"JKS trust store, password unused": {trust + "-storetype JKS", "", ""},
		"key store":                        {convert + addCA, "secret", "secret"},
		"key store of Java 8":              {convert + legacy, "secret", "secret"},
		"JKS beyond Latin-1":               {"export LC_ALL=C.UTF-8; " + convert + asJKS + " -deststorepass geld€1 -destkeypass geld€1", "geld€1", "geld€1"},
		"JKS key store":                    {convert + asJKS + addCA, "secret", "secret"},
		"JKS with two keys and passwords":  {convert + asJKS + " -srcalias client -destkeypass second" + addKey, "secret", "second"},
	})
}

// TestCollectorsLogins_FilesOfCertManager writes stores with the library and the profiles that cert-manager uses.
func TestCollectorsLogins_FilesOfCertManager(t *testing.T) {
	w := newWorkshop(t)
	source, err := Parse(w.run("cat chain.pem client.key > out"), "")
	if err != nil {
		t.Fatal(err)
	}
	pairs, err := KeyPairs(source, source, "")
	if err != nil {
		t.Fatal(err)
	}
	recipes := map[string]recipe{}
	for name, encoder := range map[string]*pkcs12.Encoder{"LegacyRC2": pkcs12.LegacyRC2, "LegacyDES": pkcs12.LegacyDES, "Modern2023": pkcs12.Modern2023} {
		keys, keysErr := encoder.Encode(pairs[0].PrivateKey, pairs[0].Leaf, source.Certificates[1:], "secret")
		trust, trustErr := encoder.EncodeTrustStore(source.Certificates[1:], "secret")
		path := filepath.Join(w.dir, name)
		if err := errors.Join(keysErr, trustErr, os.WriteFile(path+".keys", keys, 0o600), os.WriteFile(path+".trust", trust, 0o600)); err != nil {
			t.Fatal(err)
		}
		recipes[name+" keys"] = recipe{"cp " + name + ".keys out", "secret", "secret"}
		recipes[name+" trust"] = recipe{"cp " + name + ".trust out", "secret", ""}
	}
	w.test(t, recipes)
}
