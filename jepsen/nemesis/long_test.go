package nemesis

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// eachStep runs every fault in the catalogue once in each mode. HOLDFAST_OLD_BIN names an old release for rolling
// restarts.
func eachStep(t *testing.T, seed uint64, play func(*testing.T, *Cluster, Step)) {
	testenv.RequireLong(t)
	plan, err := NewPlan(PlanOptions{Seed: seed, Faults: []string{"all"}, Length: time.Hour, Hold: 2 * time.Second})
	testenv.Must(t, err)
	for _, mode := range []Mode{Netns, Loopback} {
		t.Run(string(mode), func(t *testing.T) {
			o := options(t, mode)
			o.OldBinary = os.Getenv("HOLDFAST_OLD_BIN")
			lacks, c := reasons(t.Context(), o), start(t, o)
			for _, s := range plan.Steps[:len(Catalogue())] {
				healed := t.Run(s.Fault, func(t *testing.T) {
					if lacks[s.Fault] != "" {
						t.Skip(lacks[s.Fault])
					}
					play(t, c, s)
				})
				if !healed {
					return
				}
			}
		})
	}
}

func TestEveryFault(t *testing.T) {
	eachStep(t, 1, func(t *testing.T, c *Cluster, s Step) {
		var last Event
		c.options.OnFault = func(e Event) { last = e }
		before, _ := c.Nodes()[0].Status(t.Context())
		testenv.Must(t, c.Execute(t.Context(), s))
		after, _ := c.Nodes()[0].Status(t.Context())
		t.Logf("%s %v: %s; term %d to %d", last.Fault, last.Nodes, last.Detail, before.Term, after.Term)
		if !last.End || last.Missed {
			t.Errorf("last event %+v, want the end of a fault that took effect", last)
		}
	})
}

func TestEveryFaultInterrupted(t *testing.T) {
	eachStep(t, 2, func(t *testing.T, c *Cluster, s Step) {
		s.Hold = 300 * time.Millisecond
		ctx, cancel := context.WithTimeout(t.Context(), between(rand.New(rand.NewPCG(s.Seed, 1)), 0, 3*s.Hold))
		defer cancel()
		if err := c.Execute(ctx, s); !errors.Is(err, context.DeadlineExceeded) {
			testenv.Must(t, err)
		}
		testenv.Must(t, c.Heal(t.Context()))
	})
}
