package peer

import (
	"os"
	"testing"
	"time"
)

// The dialing side and the accepting side apply the same grace period for expired certificates. The node being verified
// always trusts the verifier, so only the verifier can reject a connection.
func TestGrace(t *testing.T) {
	const grace = 30 * 24 * time.Hour
	for _, c := range []struct {
		name        string
		node, ca    time.Duration // time until the node certificate and the CA expire
		known, want bool
	}{
		{"last hour of grace", time.Hour - grace, year, true, true},
		{"grace is over", -time.Hour - grace, year, true, false},
		{"signed today, in the authority's grace", year, time.Hour - grace, true, true},
		{"both have expired", -time.Hour, time.Hour - grace, true, true},
		{"the authority's grace is over", year, -time.Hour - grace, true, false},
		{"not valid yet", year + 2*backdate, year, true, false},
		{"of another authority", year, year, false, false},
		{"expired, of another authority", -time.Hour, year, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			now := time.Now()
			issuer, err := NewCA(now.Add(c.ca-year), now.Add(c.ca))
			if err != nil {
				t.Fatal(err)
			}
			judge, judged := credentials(t, ca(t), "n1"), credentialsOf(t, now.Add(c.node-year), issuer, "n2")
			judged.proof.cas = append(judged.proof.cas, judge.proof.ca)
			if c.known {
				judge.proof.cas = append(judge.proof.cas, judged.proof.ca)
			}
			serve := func(p *Port) { p.Handle(MethodPropose, echo) }
			n1, n2 := start(t, Config{Name: "n1", Credentials: judge}, serve), start(t, Config{Name: "n2", Credentials: judged}, serve)
			for from, to := range map[*Port]*Port{n1: n2, n2: n1} {
				if _, err := from.Call(t.Context(), to.Self(), MethodPropose, nil); (err == nil) != c.want {
					t.Errorf("call %s: got %v, want reached: %v", to.Self().Name, err, c.want)
				}
			}
		})
	}
}

func TestExpiryHidesNoWrongCA(t *testing.T) {
	c := credentialsOf(t, time.Now().Add(-2*year), ca(t), "n1")
	if err := os.WriteFile(c.files.cas, ca(t).Certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.Reread(); err == nil {
		t.Error("got nil, want an error")
	}
}
