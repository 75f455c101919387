//go:build linux

package containers

import (
	"os"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual/table"
)

// options sets the optional chart values that need no Kubernetes operator to be installed.
const options = "masterKeySecret=master,encrypt=true,apiTLS.secretName=api,adminTLS.secretName=admin,storage.className=fast,nodeSelector.disk=ssd,tolerations[0].operator=Exists," +
	"ingress.host=sqs.example.org,ingress.className=edge,ingress.tlsSecretName=edge,image.pullSecrets[0].name=pull," +
	"extraVolumes[0].name=more,extraVolumes[0].secret.secretName=more,extraVolumeMounts[0].name=more,extraVolumeMounts[0].mountPath=/more," +
	"declaredResources.queues.orders.VisibilityTimeout=60,config.admin-host={a,b},config.inflight-limit=2000000"

const failingOver = secure + ",masterKeySecret=master,replicas=1,standbyOf=a=a:4568,failover=true"

func TestLint(t *testing.T) {
	for _, values := range []string{
		"insecure=true,replicas=1", "insecure=true,adminTLS.secretName=admin", secure, secure + ",replicas=5," + options, failingOver,
	} {
		if output, err := helm(t, "lint", "--strict", chart, "--set", values); err != nil {
			t.Errorf("%s: %v\n%s", values, err, output)
		}
	}
}

func TestRefusedValues(t *testing.T) {
	for values, want := range map[string]string{
		"replicas=2":               "one of 1, 3, 5",
		"replica=5":                "'replica' not allowed",
		"storage.size=4Gi":         "/storage/size",
		"memory=100Mi":             "at least 256Mi",
		"rootKeySecret=":           "needs a root key",
		"peerTLS.secretName=":      "need a certificate",
		"peerTLS.certManager=true": "only one of",
		"podMonitor.enabled=true":  "needs a token",
		"config.founder=x":         "is set by the chart",
		"config.admin-tls-cert=x":  "is set by the chart",
		"config.encrypt=true":      "is set by the chart",
		"encrypt=true":             "needs a master key",
		"rules=rules.yaml":         "--set-file",

		"declaredResources=x,config.resources=y": "only one of declaredResources",

		"standbyOf=a:4568":                       "/standbyOf",
		"standbyOf=a=a:4568,declaredResources=x": "until it has taken over",
		"standbyOf=holdfast-0=a:4568":            "same names",
		"failover=true,replicas=1":               "only to a release with standbyOf",
		"failover=true,standbyOf=a=a:4568":       "only to a release with standbyOf",

		"standbyOf=a=a:4568,peerTLS.secretName=,peerTLS.certManager=true": "primary site's CA",
	} {
		if output, err := helm(t, "template", "holdfast", chart, "--set", secure, "--set", values); err == nil || !strings.Contains(output, want) {
			t.Errorf("%s: got %v, want a refusal with %q:\n%s", values, err, want, output)
		}
	}
}

// TestObjects checks the rendered Kubernetes objects for settings that local processes cannot exercise.
func TestObjects(t *testing.T) {
	all := render(t, options+",rootKeySecret=root,peerTLS.certManager=true,podMonitor.enabled=true,podMonitor.tokenSecret=token,podMonitor.labels.team=a",
		"--set-file", "rules=../../prometheus/rules.yaml")
	const (
		set       = "StatefulSet/holdfast spec "
		pod       = set + "template spec "
		container = pod + "containers 0 "
	)
	for _, tt := range [][2]string{
		{set + "podManagementPolicy", "Parallel"},
		{set + "serviceName", "holdfast-peers"},
		{set + "persistentVolumeClaimRetentionPolicy", "map[whenDeleted:Retain whenScaled:Retain]"},
		{pod + "enableServiceLinks", "false"},
		{pod + "affinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution 0 topologyKey", "kubernetes.io/hostname"},
		{container + "resources", "map[limits:map[memory:2Gi] requests:map[cpu:500m memory:2Gi]]"},
		{container + "startupProbe httpGet path", "/health/live"},
		{container + "livenessProbe httpGet path", "/health/live"},
		{container + "readinessProbe httpGet", "map[path:/health/ready?voter port:api scheme:HTTPS]"},
		{container + "lifecycle preStop sleep seconds", "5"},
		{"Service/holdfast-peers spec publishNotReadyAddresses", "true"},
		{"PodDisruptionBudget/holdfast spec maxUnavailable", "1"},
		{"ConfigMap/holdfast-config data holdfast.yaml", "inflight-limit: 2000000\nlog-format: json\n"},
		{"ConfigMap/holdfast-members data HOLDFAST_FOUNDER", ""},
		{"Certificate/holdfast-peer-tls spec dnsNames", "[" + strings.Join(podNames, " ") + "]"},
		{"PodMonitor/holdfast spec podMetricsEndpoints 0 authorization credentials name", "token"},
		{"PodMonitor/holdfast spec podMetricsEndpoints 0 scheme", "https"},
		{"PodMonitor/holdfast spec podMetricsEndpoints 0 tlsConfig", "map[ca:map[secret:map[key:ca.crt name:admin]] serverName:holdfast-0" + domain + "]"},
		{"Job/holdfast-remove spec template spec volumes 1 secret items", "[map[key:ca.crt path:ca.crt]]"},
		{"PrometheusRule/holdfast metadata labels team", "a"},
		{"PrometheusRule/holdfast spec groups 0 rules 0 alert", "HoldfastNoMajority"},
	} {
		name, path, _ := strings.Cut(tt[0], " ")
		if got := all[name].text(path); got != tt[1] {
			t.Errorf("%s: got %q, want %q", tt[0], got, tt[1])
		}
	}
	testenv.Contains(t, all["StatefulSet/holdfast"].text(""), "HOLDFAST_MEMORY value:921MiB", domain+",a,b]", "secretName:holdfast-peer-tls")
}

func TestDeclaredResources(t *testing.T) {
	const text = "queues:\n  007: {MessageRetentionPeriod: 1209600}\n"
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(dir+"/resources.yaml", []byte(text), 0o600))
	testenv.Must(t, os.WriteFile(dir+"/values.yaml", []byte("declaredResources: {queues: {a: {MessageRetentionPeriod: 1209600}, b: {}}}"), 0o600))
	checksums := map[string]bool{}
	for flag, want := range map[string]string{
		"--set-file=declaredResources=" + dir + "/resources.yaml": text,
		"--values=" + dir + "/values.yaml":                        "queues:\n  a:\n    MessageRetentionPeriod: 1209600\n  b: {}",
		"--set=replicas=3":                                        "",
	} {
		all := render(t, secure, flag)
		pod := all["StatefulSet/holdfast"].at("spec template")
		if got := all["ConfigMap/holdfast-config"].text("data resources.yaml"); got != want {
			t.Errorf("%s: got the file %q, want %q", flag, got, want)
		}
		if got := strings.Contains(pod.text(""), "HOLDFAST_RESOURCES value:/etc/holdfast/config/resources.yaml"); got != (want != "") {
			t.Errorf("%s: HOLDFAST_RESOURCES is set: %t", flag, got)
		}
		checksums[pod.text("metadata annotations")] = true
	}
	if len(checksums) != 3 {
		t.Errorf("got the annotations %v, want each change to restart the pods", checksums)
	}
}

func TestDocsValues(t *testing.T) {
	text, err := os.ReadFile(chart + "/values.yaml")
	testenv.Must(t, err)
	var document yaml.Node
	testenv.Must(t, yaml.Unmarshal(text, &document))
	rows := append([][]string{{"value", "default", "meaning"}}, valueRows(t, "", document.Content[0])...)
	table.Check(t, "../../../docs/containers.md", "values", rows)
}

// valueRows returns a table row for each commented key of values.yaml, and recurses into keys without a comment.
func valueRows(t *testing.T, prefix string, mapping *yaml.Node) (rows [][]string) {
	if mapping.Kind != yaml.MappingNode || len(mapping.Content) == 0 {
		t.Fatalf("values.yaml has no comment on %s", prefix)
	}
	for i := 0; i < len(mapping.Content); i += 2 {
		key, value := mapping.Content[i], mapping.Content[i+1]
		if key.HeadComment == "" {
			rows = append(rows, valueRows(t, prefix+key.Value+".", value)...)
			continue
		}
		text, err := yaml.Marshal(value)
		testenv.Must(t, err)
		rows = append(rows, []string{table.Code(prefix + key.Value), table.Code(strings.TrimSpace(string(text))), strings.TrimPrefix(key.HeadComment, "# ")})
	}
	return rows
}
