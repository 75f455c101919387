package admin_test

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
)

func TestFindingsAboutAStandby(t *testing.T) {
	for _, test := range []struct {
		name        string
		ready, up   bool
		lag         time.Duration
		want, lacks string
	}{
		{"at the limit", true, true, 30 * time.Second, `"standby_lag_ms":30000`, "standby-lagging"},
		{"lagging", true, true, 90 * time.Second, "lose up to the last 90 seconds", "member-behind"},
		{"down", true, false, time.Second, "the quorum is not affected", "Do not restart"},
		{"down and lagging", true, false, time.Hour, "standby-lagging", "Do not restart"},
		{"no leader", false, true, time.Hour, "not-ready", "standby-lagging"},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := newPort(t)
			p.status.Ready = test.ready
			p.status.Members = []cluster.MemberStatus{{Name: "s1", Suffrage: "nonvoter", Standby: true, Up: test.up, StandbyLag: test.lag, Behind: test.lag}}
			if got := p.want(200, "root", "GET /cluster"); !strings.Contains(got, test.want) || strings.Contains(got, test.lacks) {
				t.Errorf("got %s, want %q and not %q", got, test.want, test.lacks)
			}
		})
	}
}

func TestOnlyTheLeaderExportsTheStandbyLag(t *testing.T) {
	for role, want := range map[string]int{"leader": 1, "follower": 0} {
		p := newPort(t)
		p.status.Role = role
		p.status.Members = []cluster.MemberStatus{{Name: "n1"}, {Name: "s1", Standby: true, StandbyLag: 1500 * time.Millisecond}}
		got := p.want(200, "root", "GET /metrics")
		if strings.Count(got, "holdfast_standby_lag_seconds{") != want || strings.Count(got, `holdfast_standby_lag_seconds{member="s1"} 1.5`) != want {
			t.Errorf("%s: want %d series of the standby's lag in %s", role, want, got)
		}
	}
}

func TestFindingsOfAStandbyThatReachesNoVoterAdviseAFailover(t *testing.T) {
	for _, up := range []bool{false, true} {
		p := newPort(t)
		p.status.Node, p.status.Ready = "s1", false
		p.status.Members = []cluster.MemberStatus{
			{Name: "n1", Suffrage: "voter"}, {Name: "n2", Suffrage: "voter", Up: up}, {Name: "s1", Suffrage: "nonvoter", Standby: true, Up: true},
		}
		if got := p.want(200, "root", "GET /cluster"); strings.Contains(got, "fail over") == up || strings.Contains(got, "Do not restart") != up {
			t.Errorf("a voter is up: %v; got %s", up, got)
		}
	}
}
