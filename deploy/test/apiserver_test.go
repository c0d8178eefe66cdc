package test

import (
	"path/filepath"
	"strings"
	"testing"
)

const setImage = "--set=image.repository=registry.example.org/evenkeel"

// TestAPIServer installs and upgrades on a real API server. Helm 3 patches resources, and Helm 4 uses
// server-side apply.
func TestAPIServer(t *testing.T) {
	if *tools == "" {
		t.Skip("run make verify PARTS=deploy/kubernetes")
	}
	startControlPlane(t)
	for _, version := range []string{"helm3", "helm4"} {
		t.Run(version, func(t *testing.T) {
			h := helmBinary(filepath.Join(*tools, version, "bin/helm"))
			t.Run("README", h.testReadme)
			t.Run("persistence", h.testPersistence)
			t.Run("rules", h.testRules)
			for _, file := range glob(t, "testdata/releases/*/values/*.yaml") {
				t.Run(file, func(t *testing.T) { h.testUpgrade(t, file) })
			}
		})
	}
	t.Run("sidecar", testSidecar)
	for _, file := range glob(t, "testdata/releases/*/kubernetes.yaml") {
		t.Run(file, func(t *testing.T) {
			run(t, "kubectl", "apply", "--filename="+file)
			for _, directory := range []string{"../kubernetes", "../kubernetes/monitoring", "../kubernetes-persistent"} {
				run(t, "kubectl", "apply", "--kustomize="+directory)
			}
			waitForPods(t, "evenkeel-state")
			checkEachAlertOnce(t, installedAlerts(t))
			run(t, "kubectl", "delete", "--kustomize=../kubernetes-persistent")
			run(t, "kubectl", "delete", "--kustomize=../kubernetes/monitoring")
		})
	}
}

// testSidecar checks that the broker starts first, and that no probe of evenkeel can make its pod unready.
func testSidecar(t *testing.T) {
	run(t, "kubectl", "apply", "--filename=testdata/kafka-statefulset.yaml")
	run(t, "kubectl", "patch", "statefulset", "kafka", "--patch-file=../kubernetes-sidecar.yaml")
	const containers = "{range ..containers[*]}{.name} {.volumeMounts[*].name}{.readinessProbe}{.livenessProbe}{.startupProbe},{end}"
	waitFor(t, "kafka data,evenkeel evenkeel-state,", "get", "statefulset", "kafka", "--output=jsonpath="+containers)
	run(t, "kubectl", "delete", "statefulset", "kafka")
}

// helmBinary is the path of a Helm executable.
type helmBinary string

func (h helmBinary) install(t *testing.T, chart string, flags ...string) {
	t.Helper()
	t.Cleanup(func() { run(t, string(h), "uninstall", "evenkeel") })
	run(t, string(h), append([]string{"install", "evenkeel", chart}, flags...)...)
}

// installReleased installs what a released chart rendered for a values file.
func (h helmBinary) installReleased(t *testing.T, file string) {
	t.Helper()
	recorded := filepath.Dir(filepath.Dir(file))
	chart := t.TempDir()
	write(t, chart+"/Chart.yaml", "{apiVersion: v2, name: evenkeel, version: 0.0.0}")
	write(t, chart+"/values.yaml", read(t, recorded+"/values.yaml"))
	write(t, chart+"/rendered", read(t, recorded+"/rendered/"+filepath.Base(file)))
	write(t, chart+"/templates/all.yaml", `{{ .Files.Get "rendered" }}`)
	h.install(t, chart, "--values="+file)
}

// upgrade upgrades to the current chart, and returns the notes.
func (h helmBinary) upgrade(t *testing.T, flags ...string) string {
	t.Helper()
	return run(t, string(h), append([]string{"upgrade", "evenkeel", chartDir, setImage}, flags...)...)
}

func (h helmBinary) testReadme(t *testing.T) {
	example := yamlBlocks.FindStringSubmatch(read(t, chartDir+"/README.md"))[1]
	h.install(t, chartDir, "--values="+tempFile(t, example))
	waitForPods(t, "evenkeel-state")
}

func (h helmBinary) testUpgrade(t *testing.T, file string) {
	h.installReleased(t, file)
	before := identities(t, "pvc,deployments")
	hadRules := len(installedAlerts(t)) > 0
	for _, flag := range []string{"--reuse-values", "--values=" + file} {
		h.upgrade(t, flag)
		if hadRules {
			checkEachAlertOnce(t, installedAlerts(t))
		}
	}
	if after := identities(t, "pvc,deployments"); after != before {
		t.Errorf("got %s, had %s", after, before)
	}
}

// testPersistence adds a volume to a released installation, and scales it up and down.
func (h helmBinary) testPersistence(t *testing.T) {
	h.installReleased(t, "testdata/releases/0.10.0/values/default.yaml")
	h.upgrade(t, "--reuse-values")
	// Otherwise a second replica would turn sharing on, which restarts the first one.
	notes := h.upgrade(t, "--reuse-values", "--set=persistence.enabled=true,shareState=true")
	if !strings.Contains(notes, "evenkeel pause") {
		t.Errorf("no warning about a lost pause: %s", notes)
	}
	waitForPods(t, "evenkeel-state")
	before := identities(t, "pvc,pods")

	notes = h.upgrade(t, "--reuse-values", "--set=replicaCount=2")
	if strings.Contains(notes, "WARNING") {
		t.Errorf("a warning, although the state is kept: %s", notes)
	}
	waitForPods(t, "evenkeel-state", "evenkeel-replica-1-state")
	waitFor(t, "2", "get", "pdb/evenkeel", "--output=jsonpath={.status.expectedPods}")
	h.upgrade(t, "--reuse-values", "--set=replicaCount=1")
	waitForPods(t, "evenkeel-state")
	if after := identities(t, "pvc,pods"); after != before {
		t.Errorf("got %s, had %s", after, before)
	}

	// The selector of the first Deployment also matches the second pod, which must not block its rollout.
	h.upgrade(t, "--reuse-values", "--set=replicaCount=2")
	waitForPods(t, "evenkeel-state", "evenkeel-replica-1-state")
	h.upgrade(t, "--reuse-values", "--set=persistence.existingClaim=mine")
	waitForPods(t, "mine", "evenkeel-replica-1-state")
}

func (h helmBinary) testRules(t *testing.T) {
	h.install(t, chartDir, setImage, "--values="+tempFile(t, withEmptyGroup))
	const allRules = "--set=prometheusRule.enabled=true"
	h.upgrade(t, allRules)
	rendered := run(t, string(h), "template", "applied", chartDir, setImage, allRules, "--skip-tests")
	run(t, "kubectl", "apply", "--dry-run=server", "--filename="+tempFile(t, rendered))
}

// installedAlerts returns the name of each alerting rule in the Kubernetes cluster.
func installedAlerts(t *testing.T) []string {
	t.Helper()
	const names = "--output=jsonpath={.items[*].spec.groups[*].rules[*].alert}"
	return strings.Fields(run(t, "kubectl", "get", "prometheusrules", "--all-namespaces", names))
}

// waitForPods waits until there is exactly one pod for each claim.
func waitForPods(t *testing.T, claims ...string) {
	t.Helper()
	waitFor(t, strings.Join(claims, ",")+",", "get", "pods", "--output=jsonpath={range .items[*]}{.spec..claimName},{end}")
}

// identities returns the names and UIDs of resources. A resource that is created again has another UID.
func identities(t *testing.T, kinds string) string {
	t.Helper()
	return run(t, "kubectl", "get", kinds, "--all-namespaces", "--output=jsonpath={.items[*].metadata['name','uid']}")
}
