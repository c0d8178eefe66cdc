package config

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"strings"

	promconfig "github.com/prometheus/common/config"
)

// NewHTTPClient returns Prometheus' HTTP client, but reads its files with [ReadFile]. The client itself would take a
// byte order mark for a part of a password. Changed files are read again.
func NewHTTPClient(c promconfig.HTTPClientConfig, name string, opts ...promconfig.HTTPClientOption) (*http.Client, error) {
	useTLSRefs(&c.TLSConfig)
	if c.BasicAuth != nil {
		c.BasicAuth = new(*c.BasicAuth)
		useRef(&c.BasicAuth.UsernameFile, &c.BasicAuth.UsernameRef)
		useRef(&c.BasicAuth.PasswordFile, &c.BasicAuth.PasswordRef)
	}
	if c.Authorization != nil {
		c.Authorization = new(*c.Authorization)
		useRef(&c.Authorization.CredentialsFile, &c.Authorization.CredentialsRef)
	}
	if c.OAuth2 != nil {
		c.OAuth2 = new(*c.OAuth2)
		useRef(&c.OAuth2.ClientSecretFile, &c.OAuth2.ClientSecretRef)
		useRef(&c.OAuth2.ClientCertificateKeyFile, &c.OAuth2.ClientCertificateKeyRef)
		useTLSRefs(&c.OAuth2.TLSConfig)
	}
	return promconfig.NewClientFromConfig(c, name, append(opts, promconfig.WithSecretManager(secretFiles{}))...)
}

func useTLSRefs(c *promconfig.TLSConfig) {
	useRef(&c.CAFile, &c.CARef)
	useRef(&c.CertFile, &c.CertRef)
	useRef(&c.KeyFile, &c.KeyRef)
}

// useRef turns the name of a file into a reference, which the client passes to secretFiles.
func useRef(file, ref *string) {
	*ref = cmp.Or(*file, *ref)
	*file = ""
}

// secretFiles does not use [ReadSecret], because a bundle of CA certificates may exceed its limit.
type secretFiles struct{}

// Fetch implements promconfig.SecretManager.
func (secretFiles) Fetch(_ context.Context, file string) (string, error) {
	data, err := ReadFile(file)
	// The name may be the secret itself, and the client says which of its files this is.
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	return strings.TrimSpace(string(data)), err
}
