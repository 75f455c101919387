package admin_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/trouble"
)

func TestMemberThatMostlySignsHasAFinding(t *testing.T) {
	p := newPort(t)
	p.status.Members = []cluster.MemberStatus{{Name: "quiet", Up: true, SigningPercent: 24}, {Name: "busy", Up: true, SigningPercent: 80}}
	var found trouble.Selection
	if err := json.Unmarshal([]byte(p.want(200, "root", "GET /trouble")), &found); err != nil {
		t.Fatal(err)
	}
	got := slices.DeleteFunc(found.Findings, func(f trouble.Finding) bool { return f.Kind != "signing-load" })
	if len(got) != 1 || got[0].Subject.Name != "busy" {
		t.Fatalf("got %+v, want one finding about the busy member", got)
	}
	for _, want := range []string{"80%", "RawMessageDelivery", "settings set sns-queue-signatures off"} {
		if !strings.Contains(got[0].Text, want) {
			t.Errorf("got %q, want %s in it", got[0].Text, want)
		}
	}
}

func TestClusterStatusIncludesTheSigningLoad(t *testing.T) {
	p := newPort(t)
	p.status.Members = []cluster.MemberStatus{{Name: "busy", Up: true, SigningPercent: 80}}
	if got := p.want(200, "root", "GET /cluster"); !strings.Contains(got, "signing-load") {
		t.Errorf("got %s, want the finding", got)
	}
}

func TestMetricsIncludeThisNodesSigningLoad(t *testing.T) {
	p := newPort(t)
	p.status.Members = []cluster.MemberStatus{{Name: "other", SigningPercent: 24}, {Name: p.status.Node, SigningPercent: 80}}
	if got := p.want(200, "root", "GET /metrics"); !strings.Contains(got, "\nholdfast_sns_signing_cpu_ratio 0.8\n") {
		t.Errorf("got %s, want this node's share", got)
	}
}
