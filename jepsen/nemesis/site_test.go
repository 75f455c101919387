package nemesis

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// Each fault is interrupted once the first site shows its effect, and Heal must restore the three original voters.
func TestSiteFaultsShowAndHeal(t *testing.T) {
	testenv.RequireLong(t)
	standbyIsDown := func(m fault.Member) bool { return m.Standby && !m.Up && m.Applied > 0 }
	votesAfar := func(m fault.Member) bool { return m.Name == spareName && m.Suffrage == "voter" }
	for _, mode := range []Mode{Loopback, Netns} {
		t.Run(string(mode), func(t *testing.T) {
			c := start(t, options(t, mode))
			for _, test := range []struct {
				fault string
				role  Role
				shows func(fault.Member) bool
			}{
				{"site-cut", Standby, standbyIsDown},
				{"standby-pause", Standby, standbyIsDown},
				{"standby-kill", Standby, standbyIsDown},
				{"site-move", All, votesAfar},
			} {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				shows := onAnyNode(c, inStatus(func(s fault.Status) bool { return slices.ContainsFunc(s.Members, test.shows) }))
				go func() {
					defer cancel()
					_ = await(ctx, func() bool { return shows(ctx, nil) })
				}()
				if err := c.Execute(ctx, Step{Fault: test.fault, Role: test.role, Hold: time.Hour}); !errors.Is(err, context.Canceled) {
					t.Fatalf("%s did not show: %v", test.fault, err)
				}
				testenv.Must(t, c.Heal(t.Context()))
				s, err := c.Nodes()[0].Status(t.Context())
				if err != nil || len(s.Members) != size || slices.ContainsFunc(s.Members, func(m fault.Member) bool { return m.Suffrage != "voter" }) {
					t.Fatalf("after %s: got the members %+v, %v; want three voters", test.fault, s.Members, err)
				}
			}
		})
	}
}
