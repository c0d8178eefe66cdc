package kafka

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	awsconfig "github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"golang.org/x/oauth2"

	"github.com/evenkeel/evenkeel/internal/config"
)

// tokenTimeout is the maximum time for fetching a token. Only tests change it.
var tokenTimeout = 5 * time.Second

const (
	// tokenRetryDelay is how long a token error is cached, because the connections to all
	// brokers need a token at the same time.
	tokenRetryDelay = 5 * time.Second

	// defaultTokenLifetime is used for tokens without an expiry time.
	defaultTokenLifetime = time.Minute
)

// tokenCache fetches one token at a time and caches it.
type tokenCache struct {
	fetch func(context.Context) (*oauth2.Token, error) // not called concurrently

	sem   chan struct{} // protects the fields below
	text  string
	err   error
	until time.Time // expiry of text or err
}

func newTokenCache(fetch func(context.Context) (*oauth2.Token, error)) *tokenCache {
	return &tokenCache{fetch: fetch, sem: make(chan struct{}, 1)}
}

// get returns a valid token.
func (c *tokenCache) get(ctx context.Context) (string, error) {
	limit := tokenTimeout
	// A token gets less time than the call, so that the error names the token and not the broker.
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)*3/4)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case c.sem <- struct{}{}:
		defer func() { <-c.sem }()
	case <-ctx.Done():
		return "", fmt.Errorf("waiting for another token request: %w", ctx.Err())
	}
	if time.Now().Before(c.until) {
		return c.text, c.err
	}
	now := time.Now()
	fetched, err := c.fetch(ctx)
	if err != nil {
		if ctx.Err() == nil {
			c.text = ""
			c.err = err
			c.until = time.Now().Add(tokenRetryDelay)
		}
		return "", err
	}
	life := defaultTokenLifetime
	if !fetched.Expiry.IsZero() {
		// Like Java's clients, renew a token after 80 % of its lifetime. Brokers close the
		// connection when the token expires.
		life = fetched.Expiry.Sub(now) * 4 / 5
	}
	c.text = fetched.AccessToken
	c.err = nil
	c.until = now.Add(life)
	return c.text, nil
}

// tokenLogin returns a login with bearer tokens (RFC 7628).
func tokenLogin(tokens *tokenCache, extensions map[string]string) Login {
	return func(ctx context.Context, conf *sarama.Config) error {
		if _, err := tokens.get(ctx); err != nil { // sarama's request for it has no context
			return err
		}
		conf.Net.SASL.Mechanism = sarama.SASLTypeOAuth
		conf.Net.SASL.TokenProvider = &tokenProvider{tokens: tokens, extensions: extensions}
		return nil
	}
}

// tokenProvider provides the tokens of one connection to sarama.
type tokenProvider struct {
	tokens     *tokenCache
	extensions map[string]string
	last       atomic.Value // token, which errors of the broker may repeat
}

// Token returns the token for a login, and a fresh one when sarama renews it later. The call that
// triggered the renewal has a deadline.
func (p *tokenProvider) Token() (*sarama.AccessToken, error) {
	text, err := p.tokens.get(context.Background())
	if err != nil {
		return nil, fmt.Errorf("reauthenticate: %w", err)
	}
	p.last.Store(text)
	return &sarama.AccessToken{Token: text, Extensions: p.extensions}, nil
}

// awsTokens returns a function that creates a token for Amazon MSK: a presigned URL that is
// valid for 15 minutes. It loads the AWS credentials for each token, so that replaced
// credentials are used.
func awsTokens(c config.AWS) func(context.Context) (*oauth2.Token, error) {
	return func(ctx context.Context) (*oauth2.Token, error) {
		conf, err := awsconfig.LoadDefaultConfig(ctx, awsconfig.WithRegion(c.Region), awsconfig.WithSharedConfigProfile(c.Profile))
		if err != nil {
			return nil, fmt.Errorf("AWS credentials: %w", err)
		}
		from := conf.Credentials
		if c.RoleARN != "" {
			from = stscreds.NewAssumeRoleProvider(sts.NewFromConfig(conf), c.RoleARN, func(o *stscreds.AssumeRoleOptions) {
				o.RoleSessionName = "evenkeel"
			})
		}
		text, expires, err := signer.GenerateAuthTokenFromCredentialsProvider(ctx, c.Region, from)
		if err != nil {
			return nil, fmt.Errorf("AWS credentials: %w", err)
		}
		return &oauth2.Token{AccessToken: text, Expiry: time.UnixMilli(expires)}, nil
	}
}
