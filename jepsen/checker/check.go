package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/history"
)

// Queue holds the queue settings that the checks depend on.
type Queue struct {
	VisibilityTimeout time.Duration `json:"visibility_ns"`      // the queue's VisibilityTimeout attribute
	Delay             time.Duration `json:"delay_ns,omitempty"` // the queue's DelaySeconds attribute
	FIFO              bool          `json:"fifo,omitempty"`
	DedupWindow       time.Duration `json:"dedup_window_ns,omitempty"` // FIFO: length of the deduplication window
	DedupByGroup      bool          `json:"dedup_by_group,omitempty"`  // FIFO: DeduplicationScope is messageGroup

	// MovesTo is the queue that messages move to: as dead letters after MaxReceiveCount receives or, if MaxReceiveCount
	// is 0, through move tasks. No other messages enter the destination queue.
	MovesTo         string `json:"moves_to,omitempty"`
	MaxReceiveCount int    `json:"max_receive_count,omitempty"`

	PurgeWait     time.Duration `json:"purge_wait_ns,omitempty"`   // minimum interval between purges; 0 if unknown
	InFlightLimit int           `json:"in_flight_limit,omitempty"` // maximum messages in flight; 0 if the run cannot reach it

	ParkAfterReceives int `json:"park_after_receives,omitempty"` // the queue attribute, which the final drain removes
}

// Topic holds the topic settings that the checks depend on.
type Topic struct {
	DedupWindow time.Duration `json:"dedup_window_ns,omitempty"` // 0 unless it is a FIFO topic
	// Endpoints is true if the subscribers are HTTP endpoints with dead-letter queues. Their delivery policy allows
	// Retries retries, each after RetryDelay.
	Endpoints  bool          `json:"endpoints,omitempty"`
	Retries    int           `json:"retries,omitempty"`
	RetryDelay time.Duration `json:"retry_delay_ns,omitempty"`
}

// Options describes the run that produced a history, and configures the checks.
type Options struct {
	// Queues holds, by name, the queues whose deliveries are checked against their sends.
	Queues map[string]Queue `json:"queues"`
	// Slack is how long after a message's visibility deadline a receive may still return empty. The default is 2 s.
	// Early delivery is never tolerated.
	Slack time.Duration `json:"slack_ns,omitempty"`
	// Drained is true if the history ends with a drain, which received and deleted until every queue was empty.
	Drained bool `json:"drained"`
	// Cluster is true if nodes forward receives to each other. If a fault loses the response between nodes, and the
	// visibility timeouts have expired by the time of the retry, the receive is executed again. The client then gets a
	// successful response from the second execution, and never learns of the first.
	Cluster bool `json:"cluster"`

	// Controlled holds queues that get paused, and whose consumers defer messages and park groups instead of changing
	// visibility timeouts. Mapped holds queues that are consumed only by an event source mapping without filters.
	// Neither kind is in Queues, because many checks on Queues assume that receive counts only increase.
	Controlled map[string]Queue `json:"controlled,omitempty"`
	Mapped     map[string]Queue `json:"mapped,omitempty"`

	// Topics holds, by name, the topics whose deliveries are checked against their publishes. For all other topics,
	// creation and deletion are checked.
	Topics map[string]Topic `json:"topics,omitempty"`
	// Buses are event buses, whose operations are recorded like those of topics.
	Buses map[string]Topic `json:"buses,omitempty"`
	// Samples holds the status samples of the nodes, and Logs their dumped Raft logs by node name. Both are empty for a
	// cluster that the harness does not run.
	Samples []history.Sample             `json:"-"`
	Logs    map[string][]history.Command `json:"-"`
}

// Property is a guarantee that a history is checked against.
type Property struct {
	Name          string // name in reports, such as "P4-lease"
	Text          string // one-line statement of the guarantee
	Explanation   string // what the guarantee means for applications, and how it is checked
	check         func(*run, *verdict)
	secondOpinion bool // run this check only if no other check finds a violation

	// The checks for queues in Options.Controlled and Options.Mapped. These two and check may each be nil.
	controlled, mapped func(*run, *verdict)
}

// Properties returns all properties, sorted by number.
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

// number returns the number in the property's name, such as 4 for "P4b-stuck".
func (p Property) number() (n int) {
	_, _ = fmt.Sscanf(p.Name, "P%d", &n) // on failure n stays 0, so a name without a number sorts first
	return n
}

// Violation is the evidence that a history violates a property.
type Violation struct {
	Property   string        `json:"property"`
	Text       string        `json:"text"`
	Time       time.Duration `json:"ns"`             // time of the response that shows the violation
	Node       string        `json:"node,omitempty"` // node that gave the violating response
	Queue      string        `json:"queue,omitempty"`
	Topic      string        `json:"topic,omitempty"`
	Message    string        `json:"message,omitempty"`    // message ID
	Operations []int64       `json:"operations,omitempty"` // IDs of the operations that prove the violation
}

// Report is the result of checking a history.
type Report struct {
	Violations []Violation
	Coverage   Coverage
	Counters   Counters // the Coverage counts by name, plus the counters of individual checks
	Undecided  []string // checks that timed out; if any did, the history is not known to be valid
}

// Check checks a history against all properties. The history may come from a run that is still in progress, because no
// later operation can excuse a violation.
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

// String lists at most five violations of each property, followed by the coverage.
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
