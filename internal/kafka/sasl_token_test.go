package kafka

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/IBM/sarama"
	"golang.org/x/oauth2"

	"github.com/evenkeel/evenkeel/internal/config"
)

// tokenSource returns numbered tokens, or an error.
type tokenSource struct {
	life     time.Duration // 0 to omit the expiry
	fails    error
	requests int
}

func (m *tokenSource) fetch(context.Context) (*oauth2.Token, error) {
	m.requests++
	if m.fails != nil {
		return nil, m.fails
	}
	got := &oauth2.Token{AccessToken: fmt.Sprint("token ", m.requests)}
	if m.life != 0 {
		got.Expiry = time.Now().Add(m.life)
	}
	return got, nil
}

func wantToken(t *testing.T, c *tokenCache, want string) {
	t.Helper()
	if got, err := c.get(t.Context()); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestTokenCacheRenewal(t *testing.T) {
	for life, kept := range map[time.Duration]time.Duration{10 * time.Minute: 8 * time.Minute, 0: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			m := &tokenSource{life: life}
			c := newTokenCache(m.fetch)
			wantToken(t, c, "token 1")
			time.Sleep(kept - time.Second)
			wantToken(t, c, "token 1")
			time.Sleep(time.Second)
			wantToken(t, c, "token 2")
		})
	}
}

func TestTokenCacheExpired(t *testing.T) {
	m := &tokenSource{life: -time.Second}
	c := newTokenCache(m.fetch)
	wantToken(t, c, "token 1")
	wantToken(t, c, "token 2")
}

func TestTokenCacheError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &tokenSource{life: time.Hour, fails: errors.New("endpoint failed")}
		c := newTokenCache(m.fetch)
		for range 10 {
			if _, err := c.get(t.Context()); !errors.Is(err, m.fails) {
				t.Errorf("got %v", err)
			}
		}
		if m.requests != 1 {
			t.Errorf("got %d requests, want 1", m.requests)
		}
		m.fails = nil
		time.Sleep(tokenRetryDelay)
		wantToken(t, c, "token 2")
	})
}

// Concurrent logins share one token request.
func TestTokenCacheConcurrentUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &tokenSource{life: time.Hour}
		c := newTokenCache(func(ctx context.Context) (*oauth2.Token, error) {
			time.Sleep(time.Second)
			return m.fetch(ctx)
		})
		for range 20 {
			go wantToken(t, c, "token 1")
		}
		synctest.Wait()
		time.Sleep(time.Second)
		synctest.Wait()
		if m.requests != 1 {
			t.Errorf("got %d requests, want 1", m.requests)
		}
	})
}

// A token request is limited to three quarters of the call's time. Calls that only wait for
// it report that.
func TestTokenCacheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		requests := 0
		c := newTokenCache(func(ctx context.Context) (*oauth2.Token, error) {
			requests++
			if requests > 1 {
				return &oauth2.Token{AccessToken: "token"}, nil
			}
			<-ctx.Done()
			return nil, ctx.Err()
		})
		started := time.Now()
		go func() {
			if _, err := c.get(t.Context()); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("first call: got error %v, want a timeout", err)
			}
			if took := time.Since(started); took != tokenTimeout {
				t.Errorf("request took %v", took)
			}
		}()
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.get(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(started) != 1500*time.Millisecond {
			t.Errorf("second call: after %v got error %v", time.Since(started), err)
		}
		wantToken(t, c, "token") // the timeout was not cached
	})
}

func TestTokenProviderRenewal(t *testing.T) {
	m := &tokenSource{life: -time.Second}
	p := &tokenProvider{tokens: newTokenCache(m.fetch), extensions: map[string]string{"a": "b"}}
	for _, want := range []string{"token 1", "token 2"} {
		if got, err := p.Token(); err != nil || got.Token != want || got.Extensions["a"] != "b" {
			t.Errorf("got %+v, %v, want %q", got, err, want)
		}
	}
	m.fails = errors.New("endpoint failed")
	if _, err := p.Token(); !errors.Is(err, m.fails) {
		t.Errorf("got %v", err)
	}
}

// awsSession checks the token like Amazon MSK, except for its signature.
type awsSession struct{ keyID, region string }

func (s awsSession) step(clientMessage []byte) ([]byte, bool, error) {
	if string(clientMessage) == "\x01" {
		return nil, true, errors.New("wrong token")
	}
	if err := s.check(string(clientMessage)); err != nil {
		return []byte(err.Error()), false, nil
	}
	return nil, true, nil
}

func (s awsSession) check(clientMessage string) error {
	text, ok := strings.CutPrefix(clientMessage, "n,,\x01auth=Bearer ")
	text, end := strings.CutSuffix(text, "\x01\x01")
	decoded, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || !ok || !end {
		return fmt.Errorf("no bearer token in base64url: %w", err)
	}
	u, err := url.Parse(string(decoded))
	if err != nil {
		return err
	}
	if u.Scheme != "https" || u.Host != "kafka."+s.region+".amazonaws.com" || u.Path != "/" {
		return fmt.Errorf("not the URL of the region: %s", u.Host)
	}
	query := u.Query()
	for name, pattern := range map[string]string{
		"Action":              `^kafka-cluster:Connect$`,
		"X-Amz-Algorithm":     `^AWS4-HMAC-SHA256$`,
		"X-Amz-Credential":    `^` + s.keyID + `/\d{8}/` + s.region + `/kafka-cluster/aws4_request$`,
		"X-Amz-Date":          `^\d{8}T\d{6}Z$`,
		"X-Amz-Expires":       `^900$`,
		"X-Amz-SignedHeaders": `^host$`,
		"X-Amz-Signature":     `^[0-9a-f]{64}$`,
		"User-Agent":          `.`,
	} {
		if values := query[name]; len(values) != 1 || !regexp.MustCompile(pattern).MatchString(values[0]) {
			return fmt.Errorf("%s is %q", name, values)
		}
	}
	signed, err := time.Parse("20060102T150405Z", query.Get("X-Amz-Date"))
	if err != nil || time.Since(signed).Abs() > time.Minute {
		return fmt.Errorf("signed at %v: %w", signed, err)
	}
	return nil
}

// isolateAWS hides the AWS configuration of this machine from the test.
func isolateAWS(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(dir, "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(dir, "credentials"))
	return dir
}

func awsSASL(a config.AWS) config.SASL { return config.SASL{Mechanism: config.AWSMSKIAM, AWS: a} }

func awsBroker(t *testing.T, keyID string) *fakeSASLBroker {
	return newFakeSASLBroker(t, "OAUTHBEARER", func() saslSession { return awsSession{keyID, "eu-central-1"} })
}

func TestAWSLogin(t *testing.T) {
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIAENVIRONMENT")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hunter2")
	broker := awsBroker(t, "AKIAENVIRONMENT")
	login := newLogin(t, awsSASL(config.AWS{Region: "eu-central-1"}))
	for range 2 {
		if _, err := logInTo(t, login, broker.addr, sarama.SASLHandshakeV1); err != nil {
			t.Fatal(err)
		}
	}
	elsewhere := newLogin(t, awsSASL(config.AWS{Region: "us-east-1"}))
	if _, err := logInTo(t, elsewhere, broker.addr, sarama.SASLHandshakeV1); !errors.Is(err, sarama.ErrSASLAuthenticationFailed) {
		t.Errorf("token of another region: got error %v", err)
	}
	if broker.loginCount() != 2 {
		t.Errorf("got %d logins, want 2", broker.loginCount())
	}
}

func TestAWSTokenExpiry(t *testing.T) {
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIAENVIRONMENT")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hunter2")
	got, err := awsTokens(config.AWS{Region: "eu-central-1"})(t.Context())
	if left := time.Until(got.Expiry); err != nil || left < 14*time.Minute || left > 16*time.Minute {
		t.Errorf("got a token valid for %v, error %v", left, err)
	}
}

func TestAWSProfile(t *testing.T) {
	dir := isolateAWS(t)
	text := "[default]\naws_access_key_id = AKIADEFAULT\naws_secret_access_key = hunter2\n" +
		"[kafka]\naws_access_key_id = AKIAPROFILE\naws_secret_access_key = hunter2\n"
	if err := os.WriteFile(filepath.Join(dir, "credentials"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for profile, keyID := range map[string]string{"": "AKIADEFAULT", "kafka": "AKIAPROFILE"} {
		login := newLogin(t, awsSASL(config.AWS{Region: "eu-central-1", Profile: profile}))
		if _, err := logInTo(t, login, awsBroker(t, keyID).addr, sarama.SASLHandshakeV1); err != nil {
			t.Errorf("profile %q: got error %v", profile, err)
		}
	}
	err := newLogin(t, awsSASL(config.AWS{Region: "eu-central-1", Profile: "none"}))(t.Context(), sarama.NewConfig())
	if err == nil || !strings.HasPrefix(err.Error(), "credentials for AWS_MSK_IAM: AWS credentials: ") {
		t.Errorf("unknown profile: got error %v", err)
	}
}

// A fake Security Token Service returns the credentials of the role.
func TestAWSRole(t *testing.T) {
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIAENVIRONMENT")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hunter2")
	requested := make(chan url.Values, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := r.ParseForm(); err != nil {
			t.Error(err)
		}
		requested <- r.PostForm
		fmt.Fprintf(w, `<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult><Credentials>`+
			`<AccessKeyId>ASIAROLE</AccessKeyId><SecretAccessKey>hunter3</SecretAccessKey><SessionToken>session</SessionToken><Expiration>%s</Expiration>`+
			`</Credentials></AssumeRoleResult></AssumeRoleResponse>`, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	}))
	defer server.Close()
	defer http.DefaultClient.CloseIdleConnections()
	t.Setenv("AWS_ENDPOINT_URL_STS", server.URL)
	const role = "arn:aws:iam::123456789012:role/evenkeel"
	login := newLogin(t, awsSASL(config.AWS{Region: "eu-central-1", RoleARN: role}))
	if _, err := logInTo(t, login, awsBroker(t, "ASIAROLE").addr, sarama.SASLHandshakeV1); err != nil {
		t.Fatal(err)
	}
	if got := <-requested; got.Get("Action") != "AssumeRole" || got.Get("RoleArn") != role || got.Get("RoleSessionName") != "evenkeel" {
		t.Errorf("got request %v", got)
	}
}

func TestAWSWithoutCredentials(t *testing.T) {
	isolateAWS(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := newLogin(t, awsSASL(config.AWS{Region: "eu-central-1"}))(ctx, sarama.NewConfig())
	var credentials *credentialsError
	if !errors.As(err, &credentials) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v", err)
	}
}
