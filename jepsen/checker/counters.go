package checker

// Counters records how often each situation occurred in a run. Each key reads well after a number, as in "412
// redeliveries".
type Counters map[string]int

// Minimum is how often a situation must occur in a run for the run to count as having tested it.
type Minimum struct {
	Counter string `json:"counter"`
	Count   int    `json:"min"`
	Faults  bool   `json:"faults,omitempty"` // required only in runs with faults
}

// Missed returns the minima that c does not reach. faults specifies whether the run injected faults.
func (c Counters) Missed(minima []Minimum, faults bool) []Minimum {
	var missed []Minimum
	for _, m := range minima {
		if (faults || !m.Faults) && c[m.Counter] < m.Count {
			missed = append(missed, m)
		}
	}
	return missed
}

// Names of the coverage counters for queues.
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
