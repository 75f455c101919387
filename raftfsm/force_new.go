package raftfsm

import (
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// ForceNew makes the state that of another cluster, and ends the sessions of the old one.
// The keys of receipt handles and of signatures stay.
//
// It is never proposed. It is applied while no node runs, and only a snapshot keeps what
// it did, so it needs no version in force.
type ForceNew struct {
	ClusterID      string
	PauseEndpoints bool // sns.State.PauseEndpoints, and fsm.Pauser
}

func forceNewFields(f *fields.Walk, c ForceNew) ForceNew {
	c.ClusterID = f.Text(c.ClusterID)
	c.PauseEndpoints = f.Bool(c.PauseEndpoints)
	return c
}

func (m *Machine) forceNew(c ForceNew) error {
	if !isPrintable(c.ClusterID, 1, 64) {
		return refuseSetting("cluster-id", c.ClusterID, badClusterID)
	}
	s := *m.state.settings
	s.ClusterID = c.ClusterID
	m.publish(s)
	m.state.sessions = sessions{}
	if c.PauseEndpoints {
		m.state.topics.PauseEndpoints()
		for pauser := range fsm.Implementing[fsm.Pauser](slices.Values(m.state.services)) {
			pauser.Pause()
		}
	}
	return nil
}
