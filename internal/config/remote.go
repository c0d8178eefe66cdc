package config

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	promconfig "github.com/prometheus/common/config"
)

// Remote names the running instances that a command asks, instead of the clusters of a configuration.
type Remote struct {
	URLs   []*url.URL
	Client promconfig.HTTPClientConfig
	// Socket is the control socket of the instance on this host. It replaces the other fields, unless it is empty.
	Socket string
}

// FromURLs returns the configuration of a command with --url. Each list may have several URLs, separated by commas or
// spaces. The file with Prometheus' HTTP client configuration is optional.
func FromURLs(lists []string, clientFile string) (*Config, error) {
	remote := &Remote{Client: promconfig.DefaultHTTPClientConfig}
	for i, text := range strings.Fields(strings.ReplaceAll(strings.Join(lists, " "), ",", " ")) {
		u, err := url.Parse(text)
		// The text may contain a password, so the error does not repeat it.
		if err != nil || !strings.HasPrefix(u.Scheme, "http") || u.Host == "" {
			return nil, fmt.Errorf("--url or EVENKEEL_URL: URL %d is invalid: write it as in http://evenkeel:9308 or https://example.org/evenkeel", i+1)
		}
		remote.URLs = append(remote.URLs, u)
	}
	if len(remote.URLs) == 0 {
		return nil, errors.New("--url or EVENKEEL_URL: the URL is empty")
	}
	if clientFile != "" {
		client, _, err := promconfig.LoadHTTPConfigFile(clientFile)
		if err != nil {
			// If the file cannot be read, the error already says so.
			data, _ := ReadFile(clientFile)
			return nil, fmt.Errorf("--http.config.file: %w", explainSyntax(clientFile, data, err))
		}
		if err := removeByteOrderMarks(client); err != nil {
			return nil, fmt.Errorf("--http.config.file: %s: %w", clientFile, err)
		}
		remote.Client = *client
	}
	return &Config{Remote: remote}, nil
}

// removeByteOrderMarks keeps Prometheus' client from taking the mark at the start of a file for a part of its content.
func removeByteOrderMarks(c *promconfig.HTTPClientConfig) error {
	tls := &c.TLSConfig
	errs := []error{inlineIfMarked(&tls.CAFile, &tls.CA), inlineIfMarked(&tls.CertFile, &tls.Cert), inlineIfMarked(&tls.KeyFile, &tls.Key)}
	if a := c.BasicAuth; a != nil {
		errs = append(errs, inlineIfMarked(&a.UsernameFile, &a.Username), inlineIfMarked(&a.PasswordFile, &a.Password))
	}
	if a := c.Authorization; a != nil {
		errs = append(errs, inlineIfMarked(&a.CredentialsFile, &a.Credentials))
	}
	if a := c.OAuth2; a != nil {
		errs = append(errs, inlineIfMarked(&a.ClientSecretFile, &a.ClientSecret))
	}
	return cmp.Or(errs...)
}

// inlineIfMarked replaces a file that has a byte order mark by its content. Other files are left to the client, which
// reports their errors, and reads a rotated token again.
func inlineIfMarked[T ~string](file *string, inline *T) error {
	start, _ := readStart(*file, int64(len(byteOrderMark)))
	if string(start) != byteOrderMark && !isUTF16(start) {
		return nil
	}
	text, err := ReadSecret("", *file)
	*file = ""
	*inline = T(strings.TrimSpace(text))
	return err
}
