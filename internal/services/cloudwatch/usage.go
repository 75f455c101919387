package cloudwatch

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/fields"
)

var (
	kindAlarms  = &usage.Kind{Name: "alarms", Class: usage.Definitions}
	kindHistory = &usage.Kind{Name: "alarm history items", Class: usage.Records}
	kindHeld    = &usage.Kind{Name: "held alarm events", Class: usage.Records}
)

// Estimated memory per object in bytes, excluding its strings.
const (
	alarmOverhead   = 500
	queryOverhead   = 250
	tagOverhead     = 32
	historyOverhead = 250
	heldOverhead    = 170
)

// Usage implements fsm.State. Datapoints are in each node's metric history, which has its own limit.
func (s *State) Usage() *usage.Ledger { return &s.ledger }

// countAlarm adds an alarm to the usage ledger, or removes it if n is -1. Its strings count twice, because the metric
// history also stores the names of the metrics that the alarm watches.
func (s *State) countAlarm(a *Alarm, n int) {
	var texts fields.Walk
	alarmFields(&texts, *a)
	memory := alarmOverhead + 2*len(texts.Data) + len(a.Metrics)*queryOverhead + len(a.Tags)*tagOverhead
	s.ledger.Add(a.Account, kindAlarms, usage.Amount{Count: 1, Memory: memory}.Times(n))
}

// count adds a history item to the usage ledger, or removes it if n is -1.
func (h *history) count(item *HistoryItem, n int) {
	h.ledger.Add(item.Account, kindHistory, usage.Amount{Count: 1, Memory: historyOverhead + item.size()}.Times(n))
}

// countHeld adds a held event to the usage ledger, or removes it if n is -1.
func (s *State) countHeld(c *stateChange, n int) {
	s.ledger.Add(c.Account, kindHeld, usage.Amount{Count: 1, Memory: heldOverhead + c.old.size() + c.new.size()}.Times(n))
}
