//go:build linux

package containers

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/testutil/testenv"
)

const (
	standbyOf     = "standbyOf=holdfast-0=holdfast-0" + domain + ":4568"
	standbyPod    = "holdfast-dr-0"
	standbyDomain = ".holdfast-dr-peers.default.svc"
)

// standbyRelease returns a release for a second site, with the primary's keys and a certificate from its CA.
func (r *release) standbyRelease() *release {
	dr := &release{host: r.host, name: "holdfast-dr", values: r.values, pods: map[string]*process{}, secrets: maps.Clone(r.secrets)}
	r.page.Shell("holdfast cert node " + standbyPod + " --host " + strings.Join(dr.podNames()[1:], ","))
	dr.secrets["Secret/holdfast-peer"] = object{map[string]any{"stringData": map[string]any{
		"ca.crt": r.page.Shell("cat ca.pem"), "tls.crt": r.page.Shell("cat " + standbyPod + ".pem"), "tls.key": r.page.Shell("cat " + standbyPod + "-key.pem"),
	}}}
	r.assign(2, standbyDomain, dr.podNames()...)
	return dr
}

func TestStandbyReleaseTakesOverAndGrows(t *testing.T) {
	h := isolate(t, "helm")
	if h == nil {
		return
	}
	primary := install(h, 1, secure+",encrypt=true")
	dr := primary.standbyRelease()
	dr.render(1, "--set", standbyOf)
	dr.scale(1)
	await(t, "the standby to wait", func() bool { return strings.Contains(dr.pods[standbyPod].output(), "has no member "+standbyPod) })
	if h.isReady(standbyPod) {
		t.Fatal("the pod is ready before it is a member")
	}
	if output, err := h.exec("holdfast-0", "holdfast", "member", "ensure", "--standby", standbyPod+"="+standbyPod+standbyDomain+":4568"); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	await(t, "the standby to pass its readiness probe", func() bool { return h.isReady(standbyPod) })

	primary.render(3, "--is-upgrade")
	primary.completeJob("holdfast-remove")
	primary.scale(3)
	primary.completeJob("holdfast-add-")
	var members []admin.Member
	output, _ := h.exec("holdfast-0", "holdfast", "member", "list", "--json")
	testenv.Must(t, json.Unmarshal([]byte(output), &members))
	if len(members) != 4 || !slices.ContainsFunc(members, func(m admin.Member) bool { return m.Name == standbyPod && m.Standby }) {
		t.Fatalf("after the primary's Jobs: got %s, want three voters and the standby", output)
	}

	primary.scale(0)
	dr.render(1, "--is-upgrade", "--set", standbyOf+",failover=true")
	if got := dr.objects["StatefulSet/holdfast-dr"].text("spec replicas"); got != "0" {
		t.Fatalf("got %s replicas during the failover, want 0", got)
	}
	dr.scale(0)
	dr.completeJob("holdfast-dr-failover-")
	dr.render(3, "--is-upgrade", "--set", "failover=false,standbyOf=")
	dr.scale(3)
	dr.completeJob("holdfast-dr-add-")
	dr.expectCluster(3)
}

// A rollback runs no post-upgrade hook, and the hook that removes members would wait for the lost site.
func TestOnlyAnUpgradeRunsTheFailover(t *testing.T) {
	var hooks []string
	for name, o := range renderAs(t, "holdfast-dr", failingOver, "--is-upgrade") {
		if strings.HasPrefix(name, "Job/") {
			hooks = append(hooks, name+" "+o.text("metadata annotations helm.sh/hook"))
		}
	}
	if slices.Sort(hooks); !slices.Equal(hooks, []string{"Job/holdfast-dr-failover-1 post-upgrade", "Job/holdfast-dr-remove pre-rollback"}) {
		t.Errorf("got the Jobs %q", hooks)
	}
}

// Three empty pods that listed only each other would bootstrap a second cluster, and a Job would add them as voters.
func TestStandbyReleaseNeitherBootstrapsNorAddsVoters(t *testing.T) {
	all := renderAs(t, "holdfast-dr", secure+","+standbyOf)
	if got := all["ConfigMap/holdfast-dr-members"].text("data HOLDFAST_FOUNDER"); got != "holdfast-0" {
		t.Errorf("got the bootstrap node %q, want the primary's pod", got)
	}
	for name := range all {
		if strings.HasPrefix(name, "Job/holdfast-dr-add-") {
			t.Errorf("got %s, want no Job that adds members", name)
		}
	}
}
