package raftfsm

import (
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// ForceNew gives the state a new cluster ID, ends the old cluster's sessions, and clears its standbys. Receipt handle
// keys and signing keys are kept.
//
// It is never proposed. It is applied offline and persisted only by a snapshot, so it works in any state version.
type ForceNew struct {
	ClusterID      string
	PauseEndpoints bool // also call sns.State.PauseEndpoints and pause every fsm.Pauser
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
	s.ClusterID, s.Standbys = c.ClusterID, ""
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
