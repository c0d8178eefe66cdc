package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"

	"github.com/evenkeel/evenkeel/internal/config"
)

// Login sets the credentials for a connection in conf.Net.SASL. It reads files and requests
// tokens for each connection, so that replaced credentials are used from then on. It is
// safe for concurrent use.
type Login = func(ctx context.Context, conf *sarama.Config) error

// NewLogin returns the login for a configuration, or nil if it has no mechanism. Errors
// contain no secrets.
func NewLogin(c config.SASL) (Login, error) {
	var prepare Login
	switch c.Mechanism {
	case "":
		return nil, nil
	case config.Plain:
		prepare = passwordLogin(c, sarama.SASLTypePlaintext, nil)
	case config.ScramSHA256:
		prepare = passwordLogin(c, sarama.SASLTypeSCRAMSHA256, scram.SHA256)
	case config.ScramSHA512:
		prepare = passwordLogin(c, sarama.SASLTypeSCRAMSHA512, scram.SHA512)
	case config.GSSAPI:
		prepare = kerberosLogin(c)
	case config.OAuthBearer:
		prepare = tokenLogin(newTokenCache(oauthTokens(c.OAuth)), c.OAuth.Extensions)
	case config.AWSMSKIAM:
		prepare = tokenLogin(newTokenCache(awsTokens(c.AWS)), nil)
	default:
		return nil, fmt.Errorf("SASL mechanism %q is not supported", c.Mechanism)
	}
	return func(ctx context.Context, conf *sarama.Config) error {
		if err := prepare(ctx, conf); err != nil {
			return &credentialsError{mechanism: c.Mechanism, err: err}
		}
		conf.Net.SASL.Enable = true
		return nil
	}, nil
}

// credentialsError is returned if the credentials for a login are not available.
type credentialsError struct {
	mechanism config.Mechanism
	err       error
}

func (e *credentialsError) Error() string {
	return fmt.Sprintf("credentials for %s: %v", e.mechanism, e.err)
}

// Unwrap only returns context errors. A token endpoint that refuses connections must not be
// mistaken for a broker that does.
func (e *credentialsError) Unwrap() error {
	for _, end := range []error{context.Canceled, context.DeadlineExceeded} {
		if errors.Is(e.err, end) {
			return end
		}
	}
	return nil
}

// passwordLogin returns a login with user and password. Only SCRAM uses the hash.
func passwordLogin(c config.SASL, mechanism sarama.SASLMechanism, hash scram.HashGeneratorFcn) Login {
	return func(_ context.Context, conf *sarama.Config) error {
		password, err := config.ReadSecret(c.Password, c.PasswordFile)
		if err != nil {
			return err
		}
		sasl := &conf.Net.SASL
		sasl.Mechanism = mechanism
		sasl.User = c.Username
		sasl.Password = password
		sasl.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{hash: hash} }
		return nil
	}
}

// scramClient implements sarama.SCRAMClient (RFC 5802). The conversation fails if the broker rejects the login or
// cannot prove that it knows the password.
type scramClient struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

// Begin starts the conversation.
func (s *scramClient) Begin(user, password, authzID string) error {
	client, err := s.hash.NewClientUnprepped(user, password, authzID) // Kafka does not apply SASLprep
	if err != nil {
		return err
	}
	s.ClientConversation = client.NewConversation()
	return nil
}
