package raftfsm

import (
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sns"
)

func (s *state) keepsLosses() bool { return s.settings.Version >= loss.Version }

// addTopicEvents appends events to the batch's topic events, and counts the dropped deliveries that they report.
func (m *Machine) addTopicEvents(events []sns.Event) {
	m.topicEvents = append(m.topicEvents, events...)
	if m.state.keepsLosses() {
		m.state.losses.AddTopicEvents(m.state.now, m.state.settings.Version, events)
	}
}

// DropTotals counts the messages and deliveries that were dropped. Before loss.Version it
// covers only the queues and topics that still exist.
func (v View) DropTotals() loss.Totals { return v.state.dropTotals() }

func (s *state) dropTotals() loss.Totals {
	if s.keepsLosses() {
		return s.losses.Totals()
	}
	return loss.Estimate(s.now, s.queues, s.topics)
}

// Losses returns a copy of the ledger of dropped messages, which outlives the view. It is empty before loss.Version.
func (v View) Losses() loss.Ledger { return v.state.losses.Clone() }
