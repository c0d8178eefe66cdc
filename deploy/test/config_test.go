package test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
)

const root = "../.."

// binary builds evenkeel once, from the files that `docker build` copies.
func binary(t *testing.T) string {
	t.Helper()
	file, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return file
}

var buildDir string

var build = sync.OnceValues(func() (string, error) {
	var err error
	buildDir, err = os.MkdirTemp("", "evenkeel-deploy-")
	if err != nil {
		return "", err
	}
	command := exec.Command("sh", "-ec", `tar -c --anchored --exclude-from=.dockerignore * | tar -x -C "$0"; make -C "$0" build`, buildDir)
	command.Dir = root
	if out, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build without the files in .dockerignore: %w\n%s", err, out)
	}
	return filepath.Join(buildDir, "bin/evenkeel"), nil
})

func TestMain(m *testing.M) {
	code := m.Run()
	_ = os.RemoveAll(buildDir)
	os.Exit(code)
}

// TestConfigurations checks the configurations that deploy/ contains or creates. The passwords that
// they name must be in mounted Secrets.
func TestConfigurations(t *testing.T) {
	for _, file := range []string{"../compose/evenkeel.yml", "../kubernetes/evenkeel.yml", "../systemd/evenkeel.yml"} {
		run(t, binary(t), "config-check", file)
	}
	t.Setenv("KAFKA_PASSWORD", "secret")
	for _, file := range glob(t, "testdata/values/*.yaml") {
		dir := t.TempDir()
		all := helm(t, "%s", read(t, file))
		for _, d := range ofType[*apps.Deployment](all) {
			for _, mount := range d.Spec.Template.Spec.Containers[0].VolumeMounts {
				write(t, filepath.Join(dir, mount.MountPath, "password"), "secret")
			}
		}
		var configs []string
		for _, c := range ofType[*core.ConfigMap](all) {
			configs = append(configs, c.Data["evenkeel.yml"])
		}
		for _, s := range ofType[*core.Secret](all) {
			configs = append(configs, s.StringData["evenkeel.yml"])
		}
		for _, config := range configs {
			if config != "" {
				write(t, dir+"/evenkeel.yml", strings.ReplaceAll(config, "/etc/evenkeel/", dir+"/etc/evenkeel/"))
				run(t, binary(t), "config-check", dir+"/evenkeel.yml")
			}
		}
	}
}

// TestPods starts evenkeel with the arguments of pods, while Kafka is unreachable. The root is
// read-only and contains nothing else, and the user is that of the image.
func TestPods(t *testing.T) {
	for _, name := range []string{"everything", "per-cluster"} {
		container := ofType[*apps.Deployment](helm(t, "%s", read(t, "testdata/values/"+name+".yaml")))[0].Spec.Template.Spec.Containers[0]
		dir := t.TempDir()
		run(t, "install", "-D", binary(t), dir+"/usr/bin/evenkeel")
		write(t, dir+"/etc/evenkeel/web/web.yml", "{}")
		write(t, dir+container.Env[0].Value, `clusters: [{name: away, kafka: {brokers: ["127.0.0.1:1"]}, rebalance: {windows: [{cron: "0 1 * * *", duration: 4h, time_zone: Europe/Berlin}]}}]`)

		args := []string{"--mount"}
		user := "65532:65532"
		if os.Getuid() != 0 { // only root can run programs as other users
			args = append(args, "--map-root-user")
			user = "0:0"
		}
		script := `mount --bind "$1" "$1"; mount -o remount,bind,ro "$1"; exec chroot --userspec="$0" "$@"`
		args = append(args, "sh", "-ec", script, user, dir, "/usr/bin/evenkeel")
		address := freeAddress(t)
		for _, arg := range container.Args {
			args = append(args, strings.Replace(arg, "=:9308", "="+address, 1))
		}
		command := exec.Command("unshare", args...)
		command.Env = []string{"PATH=" + os.Getenv("PATH")}
		for _, variable := range container.Env {
			command.Env = append(command.Env, variable.Name+"="+variable.Value)
		}
		serve(t, command, "http://"+address+"/-/healthy")
	}
}

// serve runs a command until a URL responds.
func serve(t *testing.T, command *exec.Cmd, url string) {
	t.Helper()
	var out strings.Builder
	command.Stdout = &out
	command.Stderr = &out
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	err := get(url)
	for deadline := time.Now().Add(time.Minute); err != nil && time.Now().Before(deadline); err = get(url) {
		time.Sleep(50 * time.Millisecond)
	}
	_ = command.Process.Kill()
	_ = command.Wait()
	if err != nil {
		t.Errorf("%v: %v\n%s", command.Args, err, out.String())
	}
}

func get(url string) error {
	response, err := http.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, response.Status)
	}
	return nil
}

func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := exec.Command(name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}
