package kafka

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// maxDescription is the maximum length of an error description from the endpoint, in bytes.
const maxDescription = 200

// oauthTokens returns a function that reads a token from a file, or fetches one with the client
// credentials grant (RFC 6749, section 4.4). It is not safe for concurrent use.
func oauthTokens(c config.OAuth) func(context.Context) (*oauth2.Token, error) {
	if c.TokenFile != "" {
		return func(context.Context) (*oauth2.Token, error) {
			text, err := config.ReadSecret("", c.TokenFile)
			// The file can be replaced at any time, so its token must not be cached.
			return &oauth2.Token{AccessToken: strings.TrimSpace(text), Expiry: time.Now()}, err
		}
	}
	// Reused for all tokens because it remembers how the endpoint expects the secret.
	endpoint, query := splitURL(c.TokenURL)
	grant := &clientcredentials.Config{ClientID: c.ClientID, TokenURL: c.TokenURL, Scopes: c.Scopes}
	return func(ctx context.Context) (*oauth2.Token, error) {
		secret, err := config.ReadSecret(c.ClientSecret, c.ClientSecretFile)
		if err != nil {
			return nil, err
		}
		conf, err := security.ClientTLS(c.TLS())
		if err != nil {
			return nil, fmt.Errorf("token endpoint %s: %w", endpoint, err)
		}
		// Tokens are requested too rarely to keep connections open.
		transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: conf, DisableKeepAlives: true}
		defer transport.CloseIdleConnections()
		client := &http.Client{
			Transport: transport,
			// Do not send the secret to another URL.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
		grant.ClientSecret = secret
		response, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, client))
		if err != nil {
			return nil, fmt.Errorf("token endpoint %s: %w", endpoint, describeTokenError(err, secret, query))
		}
		return response, nil
	}
}

// splitURL returns the URL without user and query, which may contain secrets, and the
// query.
func splitURL(text string) (safe, query string) {
	u, err := url.Parse(text)
	if err != nil {
		return "(invalid token_url)", "" // the request fails with this error
	}
	public := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}
	return public.String(), u.RawQuery
}

// describeTokenError shortens the library's error, which contains the response body.
func describeTokenError(err error, secret, query string) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return security.RedactError(request.Err, secret, query) // omit the URL
	}
	var retrieveErr *oauth2.RetrieveError
	if !errors.As(err, &retrieveErr) {
		return security.RedactError(err, secret, query)
	}
	text := "no token in response"
	if retrieveErr.Response != nil && retrieveErr.Response.StatusCode != http.StatusOK {
		code := retrieveErr.Response.StatusCode
		text = strings.TrimSpace(fmt.Sprintf("status %d %s", code, http.StatusText(code)))
	}
	for _, part := range []string{retrieveErr.ErrorCode, retrieveErr.ErrorDescription} {
		// The description may repeat the encoded secret.
		part = security.Redact(strings.ReplaceAll(part, secret, "<secret>"), secret, query)
		if part != "" {
			text += fmt.Sprintf(": %q", part[:min(len(part), maxDescription)])
		}
	}
	return errors.New(text)
}
