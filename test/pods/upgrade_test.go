//go:build verify

package pods

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	// release has the arguments of helm install, upgrade and template.
	release = "evenkeel deploy/helm/evenkeel --values=test/pods/testdata/values.yaml"
	// impatient shortens the wait for something that never arrives.
	impatient = " --set=preflight.timeoutSeconds=20"
	// login makes evenkeel read a password from the Secret named login. The name of the key follows.
	login = " --set=secrets[0].name=login,config.clusters[0].kafka.sasl.mechanism=PLAIN,config.clusters[0].kafka.sasl.username=evenkeel" +
		",config.clusters[0].kafka.sasl.password_file=/etc/evenkeel/secrets/login/"
	typo           = " --set=config.clusters[0].poll.intervall=30s"
	externalSecret = ` --set-json='extraManifests=[{"apiVersion": "example.org/v1", "kind": "ExternalSecret", "metadata": {"name": "login"}}]'`
)

// secretWith returns the flag that lets the release create the Secret named login, with one key.
func secretWith(key string) string {
	return fmt.Sprintf(` --set-json='extraManifests=[{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {%q: "x"}}]'`, key)
}

// withEachHelm runs a test with Helm 4 and Helm 3.
func withEachHelm(t *testing.T, test func(t *testing.T, helm string)) {
	for _, helm := range []string{"helm", "helm3"} {
		t.Run(helm, func(t *testing.T) {
			begin(t)
			test(t, helm)
		})
	}
}

// installation returns a text that changes if a pod is stopped, or would start with another configuration.
func installation(t *testing.T) string {
	t.Helper()
	return containers(t, "monitoring") + sh(t, "kubectl get configmap evenkeel --output=jsonpath={.data}")
}

func TestDeployPods_BadUpgrades(t *testing.T) {
	withEachHelm(t, func(t *testing.T, helm string) {
		upgrade := helm + " upgrade --install " + release + " --set=replicaCount=2"
		sh(t, "%s", upgrade)
		awaitReady(t, "monitoring", 2)
		before := installation(t)
		for _, mistake := range []struct{ flags, reason string }{
			{typo, "intervall"},
			{" --set=extraArgs[0]=--log.levl", "--log.levl"},
			{login + "old" + secretWith("new"), "password_file"},
			{impatient + " --set=image.tag=absent", "evenkeel-preflight"},
			{impatient + " --set=secrets[0].name=absent", "evenkeel-preflight"},
		} {
			checkContains(t, refuse(t, "%s", upgrade+mistake.flags), mistake.reason)
			checkSame(t, installation(t), before)
		}

		sh(t, "%s --set=logLevel=debug --wait", upgrade)
		awaitReady(t, "monitoring", 2)
		checkContains(t, sh(t, "kubectl get pods --output=yaml"), "--log.level=debug")
		awaitSuccess(t, "! kubectl get jobs,pods,configmaps,secrets,pvc | grep preflight")
	})
}

func TestDeployPods_SecretOfSameUpgrade(t *testing.T) {
	withEachHelm(t, func(t *testing.T, helm string) {
		startOperator(t)
		upgrade := helm + " upgrade --install --wait " + release
		for _, flags := range []string{
			"",
			login + "first" + secretWith("first") + " --set=serviceAccount.name=new",
			login + "second" + secretWith("second"),
			"",
			login + "password" + externalSecret,
		} {
			sh(t, "%s", upgrade+flags)
			awaitReady(t, "monitoring", 1)
		}

		// An upgrade must not replace a prerequisite that exists.
		const identities = "kubectl get serviceaccount/evenkeel externalsecret/login --output=jsonpath={..uid}"
		before := sh(t, identities)
		sh(t, "%s", upgrade+login+"password"+externalSecret)
		checkSame(t, sh(t, identities), before)
	})
}

// startOperator creates the Secret named login whenever there is an ExternalSecret of that name.
func startOperator(t *testing.T) {
	t.Helper()
	sh(t, "kubectl apply --filename=test/pods/testdata/operator.yaml && kubectl wait --for=condition=Established crd --all")
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for t.Context().Err() == nil {
			_, _ = try("kubectl get externalsecret/login && kubectl create secret generic login --from-literal=password=x")
			time.Sleep(3 * time.Second)
		}
	})
}

func TestDeployPods_FirstVolume(t *testing.T) {
	withEachHelm(t, func(t *testing.T, helm string) {
		sh(t, "%s install %s --set=persistence.enabled=false", helm, release)
		awaitReady(t, "monitoring", 1)
		before := installation(t)
		for _, mistake := range []string{"storageClass=absent", "existingClaim=absent"} {
			checkContains(t, refuse(t, "%s upgrade %s --set=persistence.%s", helm, release+impatient, mistake), "evenkeel-preflight")
			checkSame(t, installation(t), before)
		}

		sh(t, "%s upgrade %s --wait", helm, release)
		checkContains(t, sh(t, "kubectl get pvc evenkeel-state"), "Bound")

		const usedVolumes = "kubectl get pv --output=jsonpath={..claimRef.uid}"
		before = sh(t, usedVolumes)
		sh(t, "%s upgrade %s", helm, release)
		checkSame(t, sh(t, usedVolumes), before)
	})
}

func TestDeployPods_ClaimsAreKept(t *testing.T) {
	withEachHelm(t, func(t *testing.T, helm string) {
		sh(t, "%s install %s --set=persistence.enabled=false", helm, release)
		sh(t, "%s upgrade %s --set=replicaCount=2 --wait", helm, release)
		const claims = "kubectl get pvc evenkeel-state evenkeel-replica-1-state --output=jsonpath='{..uid} {..deletionTimestamp}'"
		before := sh(t, claims)
		undo := "rollback evenkeel 2"
		// Helm 3 cannot roll back to a resource that exists, but is not in the current revision.
		if helm == "helm3" {
			undo = "upgrade " + release + " --set=replicaCount=2 --wait"
		}
		for _, command := range []string{
			"upgrade " + release,
			"upgrade " + release + " --set=layout=perCluster",
			undo,
			"rollback evenkeel 1",
			"uninstall evenkeel",
			"install " + release + " --set=replicaCount=2 --wait",
		} {
			sh(t, "%s %s", helm, command)
			checkSame(t, sh(t, claims), before)
		}
	})
}

func TestDeployPods_UpgradesWithKafka(t *testing.T) {
	needNode(t)
	startKafka(t)
	t.Run("manifests", testManifests)
	t.Run("previous release", testPreviousRelease)
}

// testPreviousRelease upgrades and rolls back while a broker is down.
func testPreviousRelease(t *testing.T) {
	begin(t)
	previous := strings.Replace(release, "deploy/", nodeDir+"/previous/deploy/", 1)
	sh(t, "helm install %s --set=image.tag=previous,replicaCount=2", previous)
	awaitReady(t, "monitoring", 2)
	replicas := []string{firstReplica, secondReplica}
	for _, replica := range replicas {
		awaitMetric(t, replica, allBrokersUp)
	}
	awaitSuccess(t, "kubectl exec %s -- evenkeel pause", firstReplica)
	scaleKafka(t, 2)
	const firing = `^kafka_alert_firing\{.*alert="KafkaBrokerDown".*broker="102".*`
	alerts := map[string]string{}
	for _, replica := range replicas {
		alerts[replica] = awaitMetric(t, replica, firing)
	}

	for _, command := range []string{"upgrade " + release + " --set=replicaCount=2", "rollback evenkeel 1"} {
		before := containers(t, "monitoring")
		sh(t, "helm %s --wait", command)
		awaitReady(t, "monitoring", 2)
		if containers(t, "monitoring") == before {
			t.Fatalf("helm %s has not replaced the pods", command)
		}
		for _, replica := range replicas {
			// The value of the series is the start of the alert.
			checkSame(t, awaitMetric(t, replica, firing), alerts[replica])
			awaitPause(t, replica)
		}
	}
}
