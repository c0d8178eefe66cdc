package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestElectFlags(t *testing.T) {
	o, err := parsed(t, "elect", "--cluster=c", "--topic=^a", "--broker=3", "--max=7", "--force", "--yes").elect.options()
	if err != nil || o.Cluster != "c" || !o.Topic.MatchString("abc") || *o.Broker != 3 || o.Max != 7 || !o.Force || !o.Yes || o.DryRun {
		t.Errorf("%+v, %v", o, err)
	}
	o, err = parsed(t, "elect").elect.options()
	if err != nil || o.Topic != nil || o.Broker != nil || o.Force {
		t.Errorf("no flags: %+v, %v", o, err)
	}
	for says, bad := range map[string]string{
		"--topic: ": "--topic=(",
	} {
		if _, err := parsed(t, "elect", bad).elect.options(); err == nil || !strings.HasPrefix(err.Error(), says) {
			t.Errorf("%s: got error %v, want one for %s", bad, err, says)
		}
	}
}

func TestAuthenticates(t *testing.T) {
	dir := t.TempDir()
	for content, want := range map[string]bool{
		"basic_auth_users: {me: $2y$10$abc}\n":                                true,
		"tls_server_config: {client_auth_type: RequireAndVerifyClientCert}\n": true,
		"tls_server_config: {client_auth_type: RequireAnyClientCert}\n":       false,
		"tls_server_config: {cert_file: a, key_file: b}\n":                    false,
		"basic_auth_users: {}\n":                                              false,
		"":                                                                    false,
	} {
		file := filepath.Join(dir, "web.yml")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := parsed(t, "--web.config.file="+file).authenticates(); got != want || err != nil {
			t.Errorf("%q: got %v, %v, want %v", content, got, err, want)
		}
	}
	if yes, err := parsed(t).authenticates(); yes || err != nil {
		t.Errorf("no file: got %v, %v", yes, err)
	}
	if yes, err := parsed(t, "--server.tls.enabled", "--server.tls.mutual-auth-enabled").authenticates(); !yes || err != nil {
		t.Errorf("client certificates: got %v, %v", yes, err)
	}
	if _, err := parsed(t, "--web.config.file="+filepath.Join(dir, "missing.yml")).authenticates(); err == nil {
		t.Error("no error for a missing file")
	}
}

func TestAdminUsersFlag(t *testing.T) {
	file := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(file, []byte("basic_auth_users: {prometheus: x, ann: y}"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("EVENKEEL_WEB_ADMIN_USERS", "ann, Bob Smith,")
	o := parsed(t, "--web.config.file="+file)
	users, err := o.passwordUsers()
	if err != nil || strings.Join(users, "|") != "ann|prometheus" || strings.Join(o.adminUsers, "|") != "ann|Bob Smith" {
		t.Errorf("users %q, admin users %q, %v", users, o.adminUsers, err)
	}
	if _, err := parseUsers(" ,"); err == nil {
		t.Error("no error for an empty list")
	}
}

func TestReorderFlags(t *testing.T) {
	if o, err := parsed(t, "elect", "--reorder", "--topic=^a", "--skip-settle").elect.options(); err != nil || !o.Reorder || !o.Waived.Settling {
		t.Errorf("%+v, %v", o, err)
	}
	for _, flag := range []string{"--broker=0", "--max=7", "--force"} {
		if _, err := parsed(t, "elect", "--reorder", flag).elect.options(); !errors.Is(err, errReorderFlags) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func TestWaitAwaitsProof(t *testing.T) {
	for args, want := range map[string]bool{"--broker=1 --wait=1m": true, "--broker=1": false} {
		if o, err := parsed(t, strings.Fields("elect "+args)...).elect.options(); err != nil || o.AwaitsProof != want {
			t.Errorf("%s: got %+v, %v", args, o, err)
		}
	}
}
