package checker

// Counters say how often a run met each situation, by a name that reads well after
// a number: "412 redeliveries".
type Counters map[string]int

// Minimum is how often a run must have met a situation to prove something about it.
type Minimum struct {
	Counter string `json:"counter"`
	Count   int    `json:"min"`
	Faults  bool   `json:"faults,omitempty"` // asked only of runs with faults
}

// Missed returns the minima that a run, with faults or without, has not reached.
func (c Counters) Missed(minima []Minimum, faults bool) []Minimum {
	var missed []Minimum
	for _, m := range minima {
		if (faults || !m.Faults) && c[m.Counter] < m.Count {
			missed = append(missed, m)
		}
	}
	return missed
}

// The counters of queues.
const (
	UnknownOutcomes     = "unknown outcomes"
	MessagesSent        = "messages sent"
	Redeliveries        = "redeliveries"
	VisibilityChanges   = "changes of visibility"
	HandlesAcrossFaults = "handles used across a fault"
	LeasesAcrossFaults  = "leases across a fault"
	DelaysAcrossFaults  = "delays across a fault"
	InOrder             = "FIFO messages in order"
	Duplicates          = "duplicates within the window"
	DuplicatesAcross    = "duplicates across a fault"
	Renewals            = "deduplication ids used anew"
	HandlesAcrossNodes  = "handles used on another node"
	OutdatedHandles     = "outdated FIFO handles refused"
	FIFOWindows         = "FIFO windows searched"
	DelayedMessages     = "delayed messages"
	DeadLetters         = "dead letters"
	MovedByTasks        = "messages moved by tasks"
	Purges              = "purges and deletions of queues in use"
	RegistryCalls       = "calls on short-lived queues"
	QueueLists          = "lists of queues"
	TagReads            = "reads of a changing tag"
	PartialBatches      = "batches that failed in part"
	LimitRefusals       = "receives refused at the limit"
	EmptyPolls          = "empty long polls"
)

func (c Coverage) addTo(counters Counters) {
	counters[UnknownOutcomes] = c.Unknown
	counters[MessagesSent] = c.Sent
	counters[Redeliveries] = c.Redeliveries
	counters[VisibilityChanges] = c.Changes
	counters[HandlesAcrossFaults] = c.AcrossFaults
	counters[LeasesAcrossFaults] = c.LeasesAcross
	counters[DelaysAcrossFaults] = c.DelaysAcross
	counters[InOrder] = c.InOrder
	counters[Duplicates] = c.Repeats
	counters[DuplicatesAcross] = c.RepeatAcross
	counters[Renewals] = c.Renewals
}
