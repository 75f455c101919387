package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/history"
)

// Queue is what the checks must know of a queue.
type Queue struct {
	VisibilityTimeout time.Duration `json:"visibility_ns"`      // the attribute
	Delay             time.Duration `json:"delay_ns,omitempty"` // the attribute DelaySeconds
	FIFO              bool          `json:"fifo,omitempty"`
	DedupWindow       time.Duration `json:"dedup_window_ns,omitempty"` // FIFO: how long a deduplication id is known
	DedupByGroup      bool          `json:"dedup_by_group,omitempty"`  // FIFO: DeduplicationScope is messageGroup

	// MovesTo is the queue to which messages go on: as dead letters after MaxReceiveCount
	// receives or, if that is 0, by move tasks. Nothing else enters that queue.
	MovesTo         string `json:"moves_to,omitempty"`
	MaxReceiveCount int    `json:"max_receive_count,omitempty"`

	PurgeWait     time.Duration `json:"purge_wait_ns,omitempty"`   // between two purges; 0: not known
	InFlightLimit int           `json:"in_flight_limit,omitempty"` // 0: out of reach

	ParkAfterReceives int `json:"park_after_receives,omitempty"` // the attribute, until the drain
}

// Topic is what the checks must know of a topic.
type Topic struct {
	DedupWindow time.Duration `json:"dedup_window_ns,omitempty"` // 0 unless it is a FIFO topic
	// Endpoints says that its subscribers are HTTP endpoints with dead-letter queues,
	// whose policy is so many Retries, each after RetryDelay.
	Endpoints  bool          `json:"endpoints,omitempty"`
	Retries    int           `json:"retries,omitempty"`
	RetryDelay time.Duration `json:"retry_delay_ns,omitempty"`
}

// Options say how to judge.
type Options struct {
	// Queues are those whose messages are held against their sends, by name.
	Queues map[string]Queue `json:"queues"`
	// Slack is how late a message may become available again after its deadline
	// has passed, seen by a receive that was answered "nothing there". Default
	// 2 s. Being early is never forgiven.
	Slack time.Duration `json:"slack_ns,omitempty"`
	// Drained says that the history ends in a drain, which received and deleted
	// until every queue was empty.
	Drained bool `json:"drained"`
	// Cluster says that nodes pass receives on to each other. When the answer to
	// one is lost between them in a fault, and its leases are over when it could be
	// repeated, it is started anew: the client gets a good answer to the second
	// execution and never hears of the first.
	Cluster bool `json:"cluster"`

	// Controlled are queues that are paused, and whose consumers defer messages and park groups
	// instead of changing visibility timeouts. Mapped are queues that only an event source mapping
	// without filters consumes. Neither are in Queues, because many checks of those rely on
	// receive counts that only rise.
	Controlled map[string]Queue `json:"controlled,omitempty"`
	Mapped     map[string]Queue `json:"mapped,omitempty"`

	// Topics are those whose deliveries are held against their publishes, by name. Of
	// all others the making and deleting is judged.
	Topics map[string]Topic `json:"topics,omitempty"`
	// Buses are event buses, whose operations are recorded like those of topics.
	Buses map[string]Topic `json:"buses,omitempty"`
	// Samples are the looks at the nodes, and Logs their dumped logs, by name. A
	// cluster that the harness does not run has neither.
	Samples []history.Sample             `json:"-"`
	Logs    map[string][]history.Command `json:"-"`
}

// Property is one promise that a history is held against.
type Property struct {
	Name          string // as in reports: "P4-lease"
	Text          string // the promise
	Explanation   string // what it means for an application, and how a history decides it
	check         func(*run, *verdict)
	secondOpinion bool // it is asked only if no other check finds anything

	// The checks for the queues of Options.Controlled and Options.Mapped. Any of the three may be nil.
	controlled, mapped func(*run, *verdict)
}

// Properties returns the promises in the order of their names.
func Properties() []Property {
	all := slices.Concat(
		queueProperties,
		topicProperties(),
		clusterProperties(),
		controlProperties,
		eventProperties,
	)
	slices.SortStableFunc(all, func(a, b Property) int { return a.number() - b.number() })
	return all
}

// number is the 4 of "P4b-stuck".
func (p Property) number() (n int) {
	_, _ = fmt.Sscanf(p.Name, "P%d", &n) // a name without a number comes first
	return n
}

// Violation is a proof that a promise was broken.
type Violation struct {
	Property   string        `json:"property"`
	Text       string        `json:"text"`
	Time       time.Duration `json:"ns"`             // of the answer that shows it
	Node       string        `json:"node,omitempty"` // which gave that answer
	Queue      string        `json:"queue,omitempty"`
	Topic      string        `json:"topic,omitempty"`
	Message    string        `json:"message,omitempty"`    // its id
	Operations []int64       `json:"operations,omitempty"` // the IDs of those that prove it
}

// Report is the verdict on a history.
type Report struct {
	Violations []Violation
	Coverage   Coverage
	Counters   Counters // Coverage by name, and what single checks count
	Undecided  []string // what a check gave up on: such a history is not known to be valid
}

// Check judges a history. It may be that of a run which goes on: no later operation
// excuses a violation.
func Check(operations []history.Operation, o Options) Report {
	if o.Slack == 0 {
		o.Slack = 2 * time.Second
	}
	r := newRun(operations, o)
	controlled, mapped := r.only(o.Controlled), r.only(o.Mapped)
	v := &verdict{counters: Counters{}}
	for _, p := range Properties() {
		if v.property = p.Name; !p.secondOpinion {
			r.apply(p.check, v)
			controlled.apply(p.controlled, v)
			mapped.apply(p.mapped, v)
		}
	}
	for _, p := range Properties() {
		if v.property = p.Name; p.secondOpinion && len(v.violations) == 0 {
			p.check(r, v)
		}
	}
	coverage := cover(r)
	coverage.addTo(v.counters)
	return Report{Violations: v.violations, Coverage: coverage, Counters: v.counters, Undecided: v.undecided}
}

// String lists at most five violations of each property, and what was covered.
func (r Report) String() string {
	var b strings.Builder
	shown := map[string]int{}
	for _, v := range r.Violations {
		if shown[v.Property]++; shown[v.Property] <= 5 {
			fmt.Fprintf(&b, "VIOLATION %s %s\n", v.Property, v.Text)
		}
	}
	for _, p := range Properties() {
		if n := shown[p.Name]; n > 5 {
			fmt.Fprintf(&b, "and %d more of %s\n", n-5, p.Name)
		}
	}
	for _, text := range r.Undecided {
		fmt.Fprintf(&b, "UNDECIDED %s\n", text)
	}
	fmt.Fprintf(&b, "coverage: %s", r.Coverage)
	return b.String()
}

// Broken returns the names of the properties with violations, in order.
func (r Report) Broken() []string {
	var names []string
	for _, v := range r.Violations {
		if !slices.Contains(names, v.Property) {
			names = append(names, v.Property)
		}
	}
	return names
}
