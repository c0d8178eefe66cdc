package test

import (
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"helm.sh/helm/v4/pkg/chart/common"
	chartutil "helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/lint"
	"helm.sh/helm/v4/pkg/chart/v2/lint/support"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"
)

// TestChart lints the chart like `helm lint --strict`, and checks what it creates.
func TestChart(t *testing.T) {
	for _, file := range glob(t, "testdata/values/*.yaml") {
		t.Run(filepath.Base(file), func(t *testing.T) {
			for _, m := range lint.RunAll(chartDir, values(t, read(t, file)), "monitoring").Messages {
				if m.Severity > support.InfoSev {
					t.Error(m)
				}
			}
			checkResources(t, helm(t, "%s", read(t, file)))
		})
	}
}

func TestKubernetes(t *testing.T) {
	checkResources(t, append(kustomize(t, "../kubernetes"), kustomize(t, "../kubernetes/monitoring")...))
	decode(t, read(t, "../kubernetes/secret.example.yaml"))
}

// checkResources checks that pods are restricted as docs/install.md promises, and that Services and
// ServiceMonitors find what they are for.
func checkResources(t *testing.T, all []runtime.Object) {
	t.Helper()
	deployments := ofType[*apps.Deployment](all)
	for _, d := range deployments {
		pod := d.Spec.Template.Spec
		checkState(t, d)
		checkSelector(t, d.Spec.Selector.MatchLabels, d.Name, deployments)
		container := pod.Containers[0].SecurityContext
		if !*container.ReadOnlyRootFilesystem || *container.AllowPrivilegeEscalation || container.Capabilities.Drop[0] != "ALL" {
			t.Errorf("%s: container has too many rights: %v", d.Name, container)
		}
		if !*pod.SecurityContext.RunAsNonRoot || *pod.AutomountServiceAccountToken {
			t.Errorf("%s: pod has too many rights: %v", d.Name, pod.SecurityContext)
		}
	}
	services := ofType[*core.Service](all)
	for _, s := range services {
		if errs := validation.IsDNS1035Label(s.Name); errs != nil {
			t.Errorf("Service %s: %v", s.Name, errs)
		}
		checkSelector(t, s.Spec.Selector, s.Name+anyReplica, deployments)
	}
	for _, budget := range ofType[*policy.PodDisruptionBudget](all) {
		checkSelector(t, budget.Spec.Selector.MatchLabels, budget.Name+anyReplica, deployments)
	}
	for _, m := range ofType[*monitoring.ServiceMonitor](all) {
		if !labels.SelectorFromSet(m.Spec.Selector.MatchLabels).Matches(labels.Set(services[0].Labels)) || m.Spec.Endpoints[0].Port != services[0].Spec.Ports[0].Name {
			t.Errorf("ServiceMonitor %s does not select Service %s", m.Name, services[0].Name)
		}
	}
}

// anyReplica matches the end of a Deployment's name, after the name of its Service.
const anyReplica = `(-replica\d+)?`

// checkSelector checks that a selector matches the pods of exactly those Deployments whose names match a pattern.
func checkSelector(t *testing.T, selector labels.Set, pattern string, deployments []*apps.Deployment) {
	t.Helper()
	names := regexp.MustCompile("^" + pattern + "$")
	for _, d := range deployments {
		isSelected := selector.AsSelector().Matches(labels.Set(d.Spec.Template.Labels))
		if isSelected != names.MatchString(d.Name) {
			t.Errorf("the selector for %s matches the pods of %s: %t", pattern, d.Name, isSelected)
		}
	}
}

// TestDefaults checks that the chart runs evenkeel like the plain manifests: once, and with the same
// resources, rights and probes.
func TestDefaults(t *testing.T) {
	compareDeployments(t, "../kubernetes")
	compareDeployments(t, "../kubernetes-persistent")
}

func compareDeployments(t *testing.T, directory string) {
	t.Helper()
	chart := ofType[*apps.Deployment](helm(t, ""))[0]
	plain := ofType[*apps.Deployment](kustomize(t, directory))[0]
	if *chart.Spec.Replicas != 1 {
		t.Errorf("%d replicas", *chart.Spec.Replicas)
	}
	image := "registry.example.org/evenkeel:" + strings.TrimSpace(read(t, "../../VERSION"))
	common := func(d *apps.Deployment) any {
		pod := d.Spec.Template.Spec
		c := pod.Containers[0]
		if c.Image != image {
			t.Errorf("image %s, want %s", c.Image, image)
		}
		c.LivenessProbe.HTTPGet.Scheme = "HTTP" // the default
		c.ReadinessProbe.HTTPGet.Scheme = "HTTP"
		return []any{
			d.Name, d.Namespace, d.Spec.Replicas, d.Spec.Strategy, pod.ServiceAccountName, pod.SecurityContext,
			environment(d), c.Ports, c.Resources, c.SecurityContext, c.LivenessProbe, c.ReadinessProbe,
			d.Spec.MinReadySeconds, stateVolume(d),
		}
	}
	if got, want := common(chart), common(plain); !reflect.DeepEqual(got, want) {
		t.Errorf("chart:\n%v\nmanifests:\n%v", got, want)
	}
}

// environment returns the variables of evenkeel, with the pod's namespace filled in as the kubelet does.
func environment(d *apps.Deployment) map[string]string {
	all := map[string]string{}
	for _, variable := range d.Spec.Template.Spec.Containers[0].Env {
		all[variable.Name] = strings.ReplaceAll(variable.Value, "$(POD_NAMESPACE)", d.Namespace)
	}
	delete(all, "POD_NAMESPACE")
	return all
}

// TestNames has a release and clusters with names that Services cannot have.
func TestNames(t *testing.T) {
	all, err := release{name: "12345"}.helm(t, values(t, "{layout: perCluster, config: {clusters: [{name: 東京, kafka: {}}, {name: прод, kafka: {}}]}}"))
	if err != nil {
		t.Fatal(err)
	}
	checkResources(t, all)
}

// TestSecrets checks that a configuration that may contain passwords is only in a Secret.
func TestSecrets(t *testing.T) {
	for _, o := range ofType[*core.ConfigMap](helm(t, "{configKind: Secret, config: {clusters: [{name: x, kafka: {sasl: {password: hidden}}}]}}")) {
		t.Errorf("ConfigMap %s: %v", o.Name, o.Data)
	}
}

// TestSecretNames mounts Secrets with names that volumes cannot have.
func TestSecretNames(t *testing.T) {
	names := []string{"kafka-tls", "kafka.tls", strings.Repeat("a", 57), strings.Repeat("a.", 126) + "a"}
	all := helm(t, "{secrets: [{name: %s}]}", strings.Join(names, "}, {name: "))
	checkResources(t, all)
	pod := ofType[*apps.Deployment](all)[0].Spec.Template.Spec
	secrets := map[string]string{}
	for _, v := range pod.Volumes {
		if errs := validation.IsDNS1123Label(v.Name); len(errs) > 0 {
			t.Errorf("volume %s: %v", v.Name, errs)
		}
		if v.Secret != nil {
			secrets[v.Name] = v.Secret.SecretName
		}
	}
	for _, name := range names {
		isMounted := func(m core.VolumeMount) bool {
			return secrets[m.Name] == name && m.MountPath == "/etc/evenkeel/secrets/"+name
		}
		if !slices.ContainsFunc(pod.Containers[0].VolumeMounts, isMounted) {
			t.Errorf("%s is not mounted", name)
		}
	}
}

// TestChecksum checks that a new configuration replaces the pods, and nothing else does.
func TestChecksum(t *testing.T) {
	checksum := func(values string) string {
		return ofType[*apps.Deployment](helm(t, "%s", values))[0].Spec.Template.Annotations["checksum/config"]
	}
	before := checksum("")
	if checksum("config: {clusters: [{name: other, kafka: {}}]}") == before || checksum("replicaCount: 2") != before {
		t.Error("the checksum is not that of the configuration")
	}
}

func TestExistingConfigIsReloaded(t *testing.T) {
	d := ofType[*apps.Deployment](helm(t, "existingConfig: {secret: x}"))[0]
	if !hasEnv(d, "EVENKEEL_CONFIG_AUTO_RELOAD_INTERVAL", "30s") {
		t.Errorf("got %v", d.Spec.Template.Spec.Containers[0].Env)
	}
}

func TestAdminAPI(t *testing.T) {
	for text, want := range map[string]bool{"": false, "web: {enableAdminAPI: true, adminUsers: [a, b]}": true} {
		d := ofType[*apps.Deployment](helm(t, "%s", text))[0]
		container := d.Spec.Template.Spec.Containers[0]
		if hasEnv(d, "EVENKEEL_WEB_ENABLE_ADMIN_API", "true") != want || slices.Contains(container.Args, "--web.admin-users=a,b") != want {
			t.Errorf("%q: got %v and %v", text, container.Env, container.Args)
		}
	}
}

func TestMinimalMetrics(t *testing.T) {
	const clusters = "[{name: a, kafka: {}}, {name: b, kafka: {}, metrics: {per_partition: false}}, {name: c, kafka: {}, metrics: {minimal: false}}]"
	for isMinimal, want := range map[bool]int{false: 0, true: 2} {
		all := helm(t, "{metrics: {minimal: %t}, config: {clusters: %s}}", isMinimal, clusters)
		file := ofType[*core.ConfigMap](all)[0].Data["evenkeel.yml"]
		if strings.Count(file, "minimal: true") != want || !strings.Contains(file, "per_partition: false") {
			t.Errorf("want %d minimal clusters that keep their other settings, got %s", want, file)
		}
	}
}

func TestExternalURLFromService(t *testing.T) {
	for text, want := range map[string][]string{
		"replicaCount: 2": {"http://evenkeel.monitoring.svc:9308", "http://evenkeel.monitoring.svc:9308"},
		"shards: 2":       {"http://evenkeel-0.monitoring.svc:9308", "http://evenkeel-1.monitoring.svc:9308"},
		"{service: {port: 443}, web: {config: {secret: web, tls: true}}}":      {"https://evenkeel.monitoring.svc:443"},
		"extraEnv: [{name: EVENKEEL_WEB_EXTERNAL_URL, value: 'http://a.org'}]": {"http://a.org"},
		"extraEnvFrom: [{secretRef: {name: mine}}]":                            {""},
	} {
		var got []string
		for _, d := range ofType[*apps.Deployment](helm(t, "%s", text)) {
			got = append(got, environment(d)["EVENKEEL_WEB_EXTERNAL_URL"])
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestExternalURLFromIngress(t *testing.T) {
	const service = "http://evenkeel.monitoring.svc:9308"
	for ingress, want := range map[string]string{
		"enabled: false, hosts: [{host: a.org}]":                                                         service,
		"enabled: true, hosts: [{host: '*.org'}]":                                                        service,
		"enabled: true, hosts: [{host: '*.org'}, {host: a.org}, {host: b.org}], tls: [{hosts: [b.org]}]": "http://a.org",
		"enabled: true, hosts: [{host: a.org, paths: [{path: '/k(/|$)(.*)'}]}], tls: [{hosts: [a.org]}]": "https://a.org/k",
		"enabled: true, hosts: [{host: a.b.org, paths: [{path: '/.*'}]}], tls: [{hosts: ['*.b.org']}]":   "https://a.b.org",
		"enabled: true, hosts: [{host: a.org, paths: [{path: /k/}]}], tls: [{secretName: s}]":            "https://a.org/k",
	} {
		d := ofType[*apps.Deployment](helm(t, "ingress: {%s}", ingress))[0]
		got := environment(d)["EVENKEEL_WEB_EXTERNAL_URL"]
		if got != want {
			t.Errorf("%s: got %q, want %q", ingress, got, want)
		}
	}
}

// TestHookPod checks that network policies and injectors treat the pod of `helm test` like evenkeel.
func TestHookPod(t *testing.T) {
	pod := ofType[*core.Pod](helm(t, "{podLabels: {a: b}, podAnnotations: {c: d}}"))[0]
	if pod.Labels["a"] != "b" || pod.Annotations["c"] != "d" {
		t.Errorf("labels %v, annotations %v", pod.Labels, pod.Annotations)
	}
}

// TestProbes checks that evenkeel is not restarted because probes cannot log in or speak TLS.
func TestProbes(t *testing.T) {
	for config, isOpen := range map[string]bool{
		"{}":                                     true,
		"{secret: web}":                          false,
		"{secret: web, tls: true, users: true}":  false,
		"{secret: web, tls: true, users: false}": true,
	} {
		probe := ofType[*apps.Deployment](helm(t, "web: {config: %s}", config))[0].Spec.Template.Spec.Containers[0].LivenessProbe
		if (probe.HTTPGet != nil) != isOpen || (probe.TCPSocket != nil) == isOpen {
			t.Errorf("%s: %v", config, probe)
		}
	}
}

// TestOpenShift checks that a volume is writable, and that the chart sets no group that OpenShift rejects.
func TestOpenShift(t *testing.T) {
	for _, r := range []release{{name: "evenkeel"}, {name: "evenkeel", apiVersions: []string{"security.openshift.io/v1"}}} {
		all, err := r.helm(t, values(t, "persistence: {enabled: true}"))
		if err != nil {
			t.Fatal(err)
		}
		group := ofType[*apps.Deployment](all)[0].Spec.Template.Spec.SecurityContext.FSGroup
		if (group == nil) != (r.apiVersions != nil) {
			t.Errorf("API versions %v: fsGroup %v", r.apiVersions, group)
		}
	}
}

func TestImage(t *testing.T) {
	for values, want := range map[string]string{
		`{image: {repository: "r:5000/evenkeel", tag: "1.3"}}`:                                      "r:5000/evenkeel:1.3",
		`{image: {repository: "r:5000/evenkeel:1.2"}, global: {imageRegistry: g.org}}`:              "r:5000/evenkeel:1.2",
		`{image: {repository: team/evenkeel, tag: "1.3"}, global: {imageRegistry: g.org}}`:          "g.org/team/evenkeel:1.3",
		`{image: {repository: "r/evenkeel:1.2", digest: "sha256:` + strings.Repeat("0", 64) + `"}}`: "r/evenkeel@sha256:" + strings.Repeat("0", 64),
	} {
		if got := ofType[*apps.Deployment](helm(t, "%s", values))[0].Spec.Template.Spec.Containers[0].Image; got != want {
			t.Errorf("%s: got %s, want %s", values, got, want)
		}
	}
}

// TestConflicts has values that the schema allows, but that contradict each other or name an unknown alert.
func TestConflicts(t *testing.T) {
	for _, text := range []string{
		"{replicaCount: 2, persistence: {enabled: true}, layout: perCluster, config: {clusters: [{name: a, kafka: {}}, {name: a-replica-1, kafka: {}}]}}",
		"{replicaCount: 2, layout: perCluster, config: {clusters: [{name: a, kafka: {}}, {name: a-replica1, kafka: {}}]}}",
		"{shards: 2, persistence: {enabled: true, existingClaim: x}}",
		"{layout: perCluster, config: {clusters: [{name: a_b, kafka: {}}, {name: a.b, kafka: {}}]}}",
		"{layout: perCluster, existingConfig: {secret: x}}",
		"{metrics: {minimal: true}, existingConfig: {secret: x}}",
		"{prometheusRule: {enabled: true}, config: {clusters: [{name: a, kafka: {}}], alerts: {overrides: {KafkaBrokerDwn: {enabled: false}}}}}",
	} {
		if _, err := (release{name: "evenkeel"}).helm(t, values(t, text)); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

// TestRemovedValues checks that the chart refuses former names. If it ignored state.kind, Helm would delete the volume.
func TestRemovedValues(t *testing.T) {
	for _, text := range []string{
		"replicas: 2",
		"state: {kind: pvc}",
		"serviceMonitor: {enabled: true, endpoint: {honorLabels: true}}",
		"prometheusRule: {files: [kafka.yml]}",
		"networkPolicy: {to: [{ports: [{port: 9092}]}]}",
	} {
		if _, err := (release{name: "evenkeel"}).render(t, values(t, text)); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

// TestNullValues checks that a key without a value has its default.
func TestNullValues(t *testing.T) {
	all := helm(t, "{replicaCount: , persistence: , ingress: , metrics: , podMonitor: }")
	if got := *ofType[*apps.Deployment](all)[0].Spec.Replicas; got != 1 {
		t.Errorf("got %d replicas", got)
	}
	if ofType[*core.PersistentVolumeClaim](all) == nil {
		t.Error("there is no volume")
	}
}

// TestOverrides checks that the chart changes rules like `evenkeel rules`. Its rules need no thresholds,
// because it gives them to evenkeel.
func TestOverrides(t *testing.T) {
	all := helm(t, "%s", read(t, "testdata/values/everything.yaml"))
	config := ofType[*core.Secret](all)[0].StringData["evenkeel.yml"]
	file := filepath.Join(t.TempDir(), "evenkeel.yml")
	write(t, file, regexp.MustCompile(`(?m)^ *threshold: .*\n`).ReplaceAllString(config, ""))
	var printed monitoring.PrometheusRuleSpec
	if err := yaml.Unmarshal([]byte(run(t, binary(t), "rules", "--config.file="+file)), &printed); err != nil {
		t.Fatal(err)
	}
	spec := ofType[*monitoring.PrometheusRule](all)[0].Spec
	for name, size := range groupSizes(spec) {
		if size > 20 {
			t.Errorf("group %s has %d rules, but managed services accept only 20", name, size)
		}
	}
	got := alerts(spec)
	want := alerts(printed)
	if len(want) < 20 || len(got) != len(want) {
		t.Errorf("%d alerts, want %d", len(got), len(want))
	}
	for name, rule := range want {
		if !reflect.DeepEqual(got[name], rule) {
			t.Errorf("chart: %v\nevenkeel rules: %v", got[name], rule)
		}
	}
}

func alerts(spec monitoring.PrometheusRuleSpec) map[string]monitoring.Rule {
	all := map[string]monitoring.Rule{}
	for _, group := range spec.Groups {
		for _, rule := range group.Rules {
			all[rule.Record+rule.Alert+rule.Labels["dropped"]] = rule
		}
	}
	return all
}

const lastRelease = "testdata/releases/0.12.0"

// TestUpgrade checks that releases in testdata can be upgraded: with `kubectl apply`, and with
// `helm upgrade`, also with --reuse-values.
func TestUpgrade(t *testing.T) {
	manifests := append(kustomize(t, "../kubernetes"), kustomize(t, "../kubernetes/monitoring")...)
	for _, file := range glob(t, "testdata/releases/*/kubernetes-persistent.yaml") {
		checkUpgrade(t, decode(t, read(t, file)), kustomize(t, "../kubernetes-persistent"))
	}
	for _, dir := range glob(t, "testdata/releases/*") {
		checkUpgrade(t, decode(t, read(t, dir+"/kubernetes.yaml")), manifests)
		for _, file := range glob(t, dir+"/values/*.yaml") {
			set := values(t, read(t, file))
			installed := &chart.Chart{Metadata: &chart.Metadata{Name: "evenkeel"}, Values: values(t, read(t, dir+"/values.yaml"))}
			reused, err := chartutil.CoalesceValues(installed, set)
			if err != nil {
				t.Fatal(err)
			}
			for _, defaults := range []common.Values{nil, reused} {
				after, err := release{name: "evenkeel", defaults: defaults}.helm(t, set)
				if err != nil {
					t.Fatalf("%s: %v", file, err)
				}
				checkUpgrade(t, decode(t, read(t, dir+"/rendered/"+filepath.Base(file))), after)
			}
		}
	}
}

// checkUpgrade checks that no resource disappears, that what is immutable stays the same, and that an installation
// with rules has each alert once.
func checkUpgrade(t *testing.T, before, after []runtime.Object) {
	t.Helper()
	if len(alertsInResources(before)) > 0 {
		checkEachAlertOnce(t, alertsInResources(after))
	}
	if got, want := countPods(after), countPods(before); got != want {
		t.Errorf("got %d pods, had %d", got, want)
	}
	now := map[string]any{}
	for _, o := range after {
		now[nameOf(o)] = lasting(o)
	}
	for _, o := range before {
		// `kubectl apply` leaves a removed resource behind, which does no harm if it has no rules.
		if rule, ok := o.(*monitoring.PrometheusRule); ok && len(rule.Spec.Groups) == 0 {
			continue
		}
		is, found := now[nameOf(o)]
		if was := lasting(o); !found || !reflect.DeepEqual(is, was) {
			t.Errorf("%s: %v, was %v", nameOf(o), is, was)
		}
	}
}

func countPods(all []runtime.Object) (count int32) {
	for _, d := range ofType[*apps.Deployment](all) {
		count += *d.Spec.Replicas
	}
	return count
}

// contentHash ends the name of a ConfigMap that Kustomize has generated. It changes with every edit.
var contentHash = regexp.MustCompile(`-[245-9bcdfghkmt]{10}$`)

func nameOf(o runtime.Object) string {
	object := o.(meta.Object)
	return reflect.TypeOf(o).String() + " " + object.GetNamespace() + "/" + contentHash.ReplaceAllString(object.GetName(), "")
}

// lasting returns what an upgrade must not change.
func lasting(o runtime.Object) any {
	switch o := o.(type) {
	case *apps.Deployment:
		return o.Spec.Selector
	case *core.PersistentVolumeClaim:
		return o.Spec
	case *core.Service:
		return []any{o.Spec.Type, o.Spec.Ports}
	}
	return nil
}
