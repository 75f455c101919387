package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// Role says whom a fault hits. Which nodes those are is found when it is injected.
type Role string

// The roles.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Majority Role = "majority" // the leader and a follower
	All      Role = "all"
)

// Plan is the faults of a run. The same options give the same plan, and a greater Length one
// that begins the same.
type Plan struct {
	Seed  uint64 `json:"seed"`
	Steps []Step `json:"steps"`
}

// Step is one fault and the quiet after it.
type Step struct {
	At    time.Duration `json:"at_ns"` // at the earliest: healing takes its time too
	Fault string        `json:"fault"`
	Role  Role          `json:"role"`
	Hold  time.Duration `json:"hold_ns"`
	Rest  time.Duration `json:"rest_ns"`
	Seed  uint64        `json:"seed,string"` // of all else: which follower, how late, which bit
}

// PlanOptions say what a plan is made from.
type PlanOptions struct {
	Seed   uint64
	Faults []string      // as for Select; none gives no steps
	Length time.Duration // no step begins later
	Hold   time.Duration // the mean time of a fault that needs no more; default 6 s
	Rest   time.Duration // default 4 s
}

// NewPlan deals the faults like a shuffled deck: each comes once before any comes again. Each
// fault goes through its roles in turn.
func NewPlan(o PlanOptions) (Plan, error) {
	if o.Hold < 0 || o.Rest < 0 {
		return Plan{}, errors.New("plan faults: a time is negative")
	}
	deck, err := selectFaults(o.Faults)
	if err != nil {
		return Plan{}, err
	}
	hold, rest := cmp.Or(o.Hold, 6*time.Second), cmp.Or(o.Rest, 4*time.Second)
	random := rand.New(rand.NewPCG(o.Seed, 0))
	turns := map[string]int{}
	for _, f := range deck {
		turns[f.Name] = random.IntN(len(f.roles))
	}
	plan := Plan{Seed: o.Seed}
	for at := time.Duration(0); at < o.Length && len(deck) > 0; {
		card := len(plan.Steps) % len(deck)
		if card == 0 {
			random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		}
		f := deck[card]
		turns[f.Name]++
		shortest := max(hold*2/3, f.shortest)
		s := Step{
			At: at, Fault: f.Name, Role: f.roles[turns[f.Name]%len(f.roles)],
			Hold: between(random, shortest, 2*shortest), Rest: rest, Seed: random.Uint64(),
		}
		plan.Steps = append(plan.Steps, s)
		at += s.Hold + s.Rest
	}
	return plan, nil
}

// fault finds the fault of a step, which may come from a file.
func (s Step) fault() (Fault, error) {
	for _, f := range Catalogue() {
		if f.Name == s.Fault && slices.Contains(f.roles, s.Role) {
			return f, nil
		}
	}
	return Fault{}, fmt.Errorf("not in the catalog with the role %q", s.Role)
}

func pick[T any](random *rand.Rand, among ...T) T { return among[random.IntN(len(among))] }

func between(random *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(random.Int64N(int64(high-low)+1)).Truncate(time.Millisecond)
}
