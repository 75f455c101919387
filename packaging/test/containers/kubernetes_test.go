//go:build linux

package containers

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestKubernetesPage(t *testing.T) {
	testenv.RequireLong(t) // starts an API server
	h := isolate(t, "helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager")
	if h == nil {
		return
	}
	h.assign(0, domain, podNames...)
	p := h.openPage(kubernetesPart)
	plane := startControlPlane(h, p)
	defer plane.startKubelet()()
	p.StandIn("helm", fmt.Sprintf(`exec %q --kubeconfig %q "$@"`, tool.Path(t, "helm"), plane.kubeconfig))
	p.StandIn("kubectl", fmt.Sprintf(`if [[ $1 == exec ]]; then name=$2; shift 3; %s; fi
exec %q --kubeconfig %q --warnings-as-errors "$@"`, h.execScript(), tool.Path(t, "kubectl"), plane.kubeconfig))
	p.Replace(":4568", ":4568") // the pods listen on the real port
	p.Replace("CHART", fmt.Sprintf("%q", filepath.Join(tool.Checkout(t), "packaging", "chart")))
	p.Shell(`helm package CHART; mv holdfast-*.tgz holdfast-chart-0.tgz
kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted`)
	for _, values := range []string{"insecure=true,replicas=1", secure, secure + ",replicas=5," + options, failingOver} {
		p.Shell("helm template CHART --set '" + values + "' | kubectl create --dry-run=server --validate=strict -f -")
	}

	p.Run("create secret")
	testenv.Contains(t, p.Run("helm install"), "http://holdfast.default.svc:4566", "AWS_SECRET_ACCESS_KEY")
	testenv.Contains(t, p.Shell("kubectl exec holdfast-1 -- holdfast queue list"), "declared")
	const identity = `kubectl exec holdfast-0 -- holdfast settings get cluster-id; kubectl get pod holdfast-0 -o 'jsonpath={.metadata.uid}'`
	first := p.Shell(identity)
	p.Run("replicas=5")
	h.awaitVoters(podNames)
	testenv.Contains(t, p.Run("replicas=3"), "data-holdfast-4 is kept")
	h.awaitVoters(podNames[:3])
	p.Run("delete pvc")
	// Without a real kubelet, kubectl returns while the old node is still draining. Replacing the member at that point
	// would have no effect.
	await(t, "the empty node", func() bool {
		status, _ := h.exec("holdfast-2", "holdfast", "status", "--json")
		return strings.Contains(status, "holdfast member replace")
	})
	p.Run("member replace")
	h.awaitVoters(podNames[:3])
	p.Run("token add")

	const upgrade = "helm upgrade holdfast CHART --reset-then-reuse-values --set replicas="
	p.Shell(upgrade + "1")
	h.awaitVoters(podNames[:1])

	// The leftover volumes block scaling up, and the Job that keeps trying then blocks scaling down.
	p.Shell(upgrade + "3")
	refusal, _ := p.Try(upgrade + "1")
	testenv.Contains(t, refusal, "may still add a member")
	p.Shell("kubectl delete pvc/data-holdfast-{1,2} pod/holdfast-{1,2}; " + upgrade + "3 --wait --wait-for-jobs")
	h.awaitVoters(podNames[:3])

	p.Shell("helm rollback holdfast 4")
	h.awaitVoters(podNames[:1])
	if last := p.Shell(identity); last != first {
		t.Errorf("got cluster and first pod %q, want still %q", last, first)
	}
}
