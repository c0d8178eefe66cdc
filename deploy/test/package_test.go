package test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/goreleaser/nfpm/v2"
	_ "github.com/goreleaser/nfpm/v2/deb"
	"sigs.k8s.io/yaml"
)

// debian builds the package.
func debian(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"LICENSE", "CHANGELOG.md", "alerts/rules.yml"} { // nfpm packs links as links
		write(t, filepath.Join(dir, name), read(t, filepath.Join(root, name)))
	}
	for _, name := range []string{"dashboards", "deploy"} {
		source, err := filepath.Abs(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(source, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	write(t, filepath.Join(dir, "bin/evenkeel"), read(t, binary(t)))
	run(t, "../package/docs.sh", filepath.Join(dir, "bin/package"), binary(t))
	// The paths in nfpm.yaml are relative to the working directory.
	defer t.Chdir(workingDirectory(t))
	t.Chdir(dir)
	config, err := nfpm.ParseFileWithEnvMapping("deploy/nfpm.yaml", func(name string) string {
		return map[string]string{"VERSION": "1.2.3", "ARCH": "amd64"}[name]
	})
	if err != nil {
		t.Fatal(err)
	}
	info, err := config.Get("deb")
	if err != nil {
		t.Fatal(err)
	}
	info = nfpm.WithDefaults(info)
	if err := nfpm.PrepareForPackager(info, "deb"); err != nil {
		t.Fatal(err)
	}
	packager, err := nfpm.Get("deb")
	if err != nil {
		t.Fatal(err)
	}
	var deb bytes.Buffer
	if err := packager.Package(info, &deb); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "evenkeel.deb")
	write(t, file, deb.String())
	return file
}

func workingDirectory(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// emptyRoot returns a directory, and a function that runs dpkg with that directory as its root.
func emptyRoot(t *testing.T) (root string, dpkg func(args ...string)) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can install packages")
	}
	root = t.TempDir()
	write(t, filepath.Join(root, "var/lib/dpkg/status"), "")
	for _, dir := range []string{"var/lib/dpkg/updates", "var/lib/dpkg/info", "var/log", "etc"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return root, func(args ...string) {
		run(t, "dpkg", append([]string{"--root=" + root, "--force-script-chrootless", "--force-depends", "--log=" + root + "/var/log/dpkg.log"}, args...)...)
	}
}

// TestDebianPackage installs the package in an empty root, upgrades it and removes it.
func TestDebianPackage(t *testing.T) {
	root, dpkg := emptyRoot(t)
	deb := debian(t)
	dpkg("-i", deb)
	// Only root and the service may read passwords.
	group := regexp.MustCompile(`(?m)^evenkeel:[^:]*:(\d+):`).FindStringSubmatch(read(t, filepath.Join(root, "etc/group")))[1]
	for _, file := range []string{"etc/evenkeel/evenkeel.yml", "etc/default/evenkeel"} {
		if got := run(t, "stat", "-c", "%a %u:%g", filepath.Join(root, file)); got != "640 0:"+group+"\n" {
			t.Errorf("%s: got mode and owner %s", file, got)
		}
	}
	run(t, filepath.Join(root, "usr/bin/evenkeel"), "config-check", filepath.Join(root, "etc/evenkeel/evenkeel.yml"))
	checkShippedRules(t, root+"/usr/share/evenkeel")

	// Only purge removes what is not part of the package.
	const mine = "clusters: [{name: mine, kafka: {brokers: [k:1]}}]\n"
	write(t, filepath.Join(root, "etc/evenkeel/evenkeel.yml"), mine)
	write(t, filepath.Join(root, "var/lib/evenkeel/state.json"), "{}")
	dpkg("-i", "--force-confold", deb)
	dpkg("-r", "evenkeel")
	if got := read(t, filepath.Join(root, "etc/evenkeel/evenkeel.yml")); got != mine {
		t.Errorf("the configuration was lost: %s", got)
	}
	if got := read(t, filepath.Join(root, "var/lib/evenkeel/state.json")); got != "{}" {
		t.Error("the state was lost by removal")
	}
	dpkg("-P", "evenkeel")
	for _, gone := range []string{"etc/evenkeel/evenkeel.yml", "var/lib/evenkeel", "usr/bin/evenkeel"} {
		if _, err := os.Stat(filepath.Join(root, gone)); !os.IsNotExist(err) {
			t.Errorf("%s is still there after purge (%v)", gone, err)
		}
	}
}

// TestUnit checks that systemd accepts the unit, and that evenkeel has few rights.
func TestUnit(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("systemd-analyze is missing")
	}
	file := filepath.Join(t.TempDir(), "evenkeel.service")
	write(t, file, strings.ReplaceAll(read(t, "../systemd/evenkeel.service"), "/usr/bin/evenkeel", binary(t))) // must exist
	if out := run(t, "systemd-analyze", "verify", "--man=no", file); strings.Contains(out, "evenkeel.service") {
		t.Error(out)
	}
	run(t, "systemd-analyze", "security", "--offline=true", "--threshold=20", file)
}

// TestUnitChecksWithFlags checks that config-check gets the server's flags, on which the configuration may depend.
func TestUnitChecksWithFlags(t *testing.T) {
	unit := read(t, "../systemd/evenkeel.service")
	flags := regexp.MustCompile(`(?m)^ExecStart=/usr/bin/evenkeel (.+)$`).FindStringSubmatch(unit)[1]
	for _, key := range []string{"ExecStartPre", "ExecReload"} {
		if want := key + "=/usr/bin/evenkeel config-check " + flags + "\n"; !strings.Contains(unit, want) {
			t.Errorf("the unit lacks the line %q", want)
		}
	}
}

// TestRelease checks that packages of releases contain the same as those of `make deb`.
func TestRelease(t *testing.T) {
	type content struct {
		Contents []any
		Scripts  map[string]string
	}
	var release struct{ Nfpms []content }
	if err := yaml.Unmarshal([]byte(read(t, root+"/.goreleaser.yaml")), &release); err != nil {
		t.Fatal(err)
	}
	var debian content
	if err := yaml.Unmarshal([]byte(read(t, "../nfpm.yaml")), &debian); err != nil {
		t.Fatal(err)
	}
	debian.Contents = debian.Contents[1:] // goreleaser adds the program
	if !reflect.DeepEqual(release.Nfpms[0], debian) {
		t.Errorf("releases: %v\nmake deb: %v", release.Nfpms[0], debian)
	}
}
