package keystore

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"regexp"
	"strings"

	"github.com/youmark/pkcs8"
)

var boundary = regexp.MustCompile(`[ \t]*(-----(?:BEGIN|END) [A-Z0-9 ]+-----)[ \t]*\r?\n?`)

// parsePEM also accepts text without line breaks, which is what remains of PEM in a properties file.
func parsePEM(data []byte) *Store {
	s := &Store{isOrdered: true}
	data = boundary.ReplaceAll(data, []byte("\n$1\n"))
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case block.Type == "CERTIFICATE":
			s.addCertificate(block.Bytes)
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			s.keys = append(s.keys, func(password string) (crypto.PrivateKey, error) { return decryptBlock(block, password) })
		}
	}
	return s
}

func decryptBlock(block *pem.Block, password string) (crypto.PrivateKey, error) {
	if block.Type == "ENCRYPTED PRIVATE KEY" {
		return decryptPKCS8(block.Bytes, password)
	}
	if block.Headers["DEK-Info"] == "" {
		return parseKey(block.Bytes)
	}
	der, err := x509.DecryptPEMBlock(block, []byte(password)) //nolint:staticcheck // OpenSSL before 3.0 writes such keys.
	if err != nil {
		return nil, ErrPassword
	}
	key, err := parseKey(der)
	if err != nil {
		return nil, ErrPassword
	}
	return key, nil
}

// decryptPKCS8 knows PBES2, which OpenSSL uses by default, and the older scheme of PKCS #12, which Java needs.
func decryptPKCS8(der []byte, password string) (crypto.PrivateKey, error) {
	if countIterations(der, 0) > maxIterations {
		return nil, errIterations
	}
	if key, _, err := pkcs8.ParsePrivateKey(der, []byte(password)); err == nil {
		return key, nil
	}
	return decryptAsPKCS12(der, password)
}

func parseKey(der []byte) (crypto.PrivateKey, error) {
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key, nil
	}
	return nil, errors.New("its key is damaged, or neither RSA, ECDSA nor Ed25519")
}
