package test

import (
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/keyutil"
)

var tools = flag.String("tools", "", "the directory in which apiserver.sh has installed Kubernetes and Helm")

const kubeconfig = `
apiVersion: v1
kind: Config
current-context: test
users: [{name: test, user: {token: %q}}]
clusters: [{name: test, cluster: {server: "https://%s", certificate-authority: apiserver.crt}}]
contexts: [{name: test, context: {cluster: test, user: test, namespace: monitoring}}]
`

// startControlPlane starts etcd, an API server and the controllers on the loopback interface, and points
// kubectl and Helm to them. There are no nodes and no StorageClass, so pods stay pending.
func startControlPlane(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	// Variables such as HELM_KUBEAPISERVER would send Helm to another cluster.
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "HELM_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("PATH", *tools+"/server/bin:"+os.Getenv("PATH"))
	t.Setenv("KUBECONFIG", dir+"/config")
	t.Setenv("KUBECACHEDIR", dir+"/cache")

	key, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		t.Fatal(err)
	}
	token := rand.Text()
	address := freeAddress(t)
	host, port, _ := strings.Cut(address, ":")
	etcd := "http://" + freeAddress(t)
	write(t, dir+"/key", string(key))
	write(t, dir+"/tokens", token+",admin,1,system:masters")
	write(t, dir+"/config", fmt.Sprintf(kubeconfig, token, address))

	startServer(t, dir, "etcd", "--unsafe-no-fsync",
		"--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls=http://"+freeAddress(t))
	startServer(t, dir, "kube-apiserver", "--etcd-servers="+etcd,
		"--bind-address="+host, "--advertise-address="+host, "--secure-port="+port,
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
		"--cert-dir=.", "--token-auth-file=tokens", "--authorization-mode=RBAC",
		// This plugin would delay the deletion of claims until the next test has started.
		"--disable-admission-plugins=StorageObjectInUseProtection",
		"--service-account-issuer=test", "--service-account-key-file=key", "--service-account-signing-key-file=key")
	waitFor(t, "ok", "get", "--raw=/readyz")
	startServer(t, dir, "kube-controller-manager", "--kubeconfig=config", "--leader-elect=false", "--secure-port=0",
		"--controllers=deployment,replicaset,serviceaccount,garbagecollector,disruption")
	run(t, "kubectl", "apply", "--filename=testdata/cluster.yaml")
	run(t, "kubectl", "wait", "--for=condition=Established", "crd", "--all")
}

// startServer runs a program until the test ends, and shows the end of its log if the test has failed.
func startServer(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	var log strings.Builder
	command := exec.CommandContext(t.Context(), name, args...)
	command.Dir = dir
	command.Stderr = &log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = command.Wait()
		if t.Failed() {
			t.Logf("%s: %s", name, log.String()[max(0, log.Len()-1000):])
		}
	})
}

// waitFor runs kubectl until it prints want.
func waitFor(t *testing.T, want string, args ...string) {
	t.Helper()
	deadline := time.Now().Add(3 * time.Minute)
	for {
		got, err := exec.Command("kubectl", args...).CombinedOutput()
		if err == nil && string(got) == want {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("kubectl %v: got %q (%v), want %q", args, got, err, want)
		}
		time.Sleep(500 * time.Millisecond)
	}
}

func tempFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file.yaml")
	write(t, file, content)
	return file
}
