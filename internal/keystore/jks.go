package keystore

import (
	"bytes"
	"crypto"
	"errors"
	"strings"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
)

func parseJKS(data []byte, password string) (*Store, error) {
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	// The library has no type for this error, which comes after it has read all entries.
	switch err := store.Load(bytes.NewReader(data), latin1(password)); {
	case err == nil:
	case !strings.Contains(err.Error(), "invalid digest"):
		return nil, errors.New("it is a damaged store in JKS format")
	case password != "":
		return nil, ErrPassword
	}
	s := &Store{}
	for _, alias := range store.Aliases() {
		if trusted, err := store.GetTrustedCertificateEntry(alias); err == nil {
			s.addCertificate(trusted.Certificate.Content)
			continue
		}
		chain, _ := store.GetPrivateKeyEntryCertificateChain(alias)
		for _, certificate := range chain {
			s.addCertificate(certificate.Content)
		}
		s.keys = append(s.keys, func(password string) (crypto.PrivateKey, error) {
			entry, err := store.GetPrivateKeyEntry(alias, latin1(password))
			if err != nil {
				return nil, ErrPassword
			}
			return parseKey(entry.PrivateKey)
		})
	}
	return s, nil
}

// latin1 returns a byte for each character, which the library widens to a character of Java.
func latin1(password string) (characters []byte) {
	for _, r := range password {
		characters = append(characters, byte(r))
	}
	return characters
}
