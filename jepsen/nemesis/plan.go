package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// Role specifies the targets of a fault. It is resolved to nodes when the fault is injected.
type Role string

// The roles.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Majority Role = "majority" // the leader and a follower
	All      Role = "all"
	Standby  Role = "standby" // a node at a second site, which is a member only during the fault
)

// Plan is the fault schedule of a run. The same options yield the same plan, and a greater Length only appends steps.
type Plan struct {
	Seed  uint64 `json:"seed"`
	Steps []Step `json:"steps"`
}

// Step is one fault and the quiet period that follows it.
type Step struct {
	At    time.Duration `json:"at_ns"` // earliest start time; healing the previous fault can delay it
	Fault string        `json:"fault"`
	Role  Role          `json:"role"`
	Hold  time.Duration `json:"hold_ns"`
	Rest  time.Duration `json:"rest_ns"`
	Seed  uint64        `json:"seed,string"` // seed for all other choices, such as which follower, delay or bit
}

// PlanOptions configures NewPlan.
type PlanOptions struct {
	Seed   uint64
	Faults []string      // names as accepted by Select; an empty list yields no steps
	Length time.Duration // no step starts after this time
	Hold   time.Duration // mean fault duration, unless a fault needs longer; default 6 s
	Rest   time.Duration // quiet period after each fault; default 4 s
}

// NewPlan schedules the faults in shuffled rounds, so that every fault occurs once before any repeats. Each fault
// cycles through its roles.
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
		at += f.overhead + s.Hold + s.Rest
	}
	return plan, nil
}

// fault looks up the step's fault in the catalogue. The lookup can fail because a step may have been read from a file.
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
