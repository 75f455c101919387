package raftfsm

import (
	"errors"
	"fmt"
	"strconv"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/pure/fields"
)

// StateVersion is the newest version of the state that this program knows. A version
// stands for the kinds of commands there are, for what apply does with them, and for the
// bytes of results and snapshots: docs/extending.md says how to change any of these.
const StateVersion = 6

// RollingVersion is the first version from which nodes are upgraded one by one. This
// program reads older ones, and neither proposes nor serves in them.
const RollingVersion = 2

// SendRetryVersion is the first version that has the setting send-retry-window.
const SendRetryVersion = 4

// ErrNotInForce says that a command is of a version that the cluster has yet to reach.
var ErrNotInForce = errors.New("needs a newer state version")

// SetVersion puts a newer version in force. It does nothing if that is so already, and
// is refused with a *SettingError beyond Settings.VersionLimit.
type SetVersion struct{ Version uint32 }

func setVersionFields(f *fields.Walk, c SetVersion) SetVersion {
	c.Version = f.U32(c.Version)
	return c
}

func (m *Machine) setVersion(c SetVersion) error {
	s := *m.state.settings
	switch {
	case c.Version <= s.Version:
		return nil
	case s.VersionLimit != 0 && c.Version > s.VersionLimit:
		return refuseSetting("state-version", formatVersion(c.Version), versionHeld, formatVersion(s.VersionLimit))
	}
	if err := checkVersion(c.Version); err != nil {
		panic(err) // the other replicas go on in it
	}
	if s.Version < RollingVersion {
		m.state.sessions = sessions{} // their processes have ended, and their refusals have no facts
	}
	if s.Version < loss.Version && c.Version >= loss.Version {
		m.state.losses = loss.NewLedger(m.state.dropTotals())
	}
	s.Version = c.Version
	m.publish(s)
	return nil
}

// Version is the one in which entries and answers to other nodes are written now.
func (m *Machine) Version() uint32 {
	s := m.published.Load()
	if s.ClusterID == "" {
		return RollingVersion
	}
	return max(s.Version, RollingVersion)
}

// InForce returns ErrNotInForce for a command, or a guard, that not every member may know yet.
func (m *Machine) InForce(c Command) error {
	c, premises := Unguard(c)
	d, version := m.services.describe(c), m.Version()
	tooNew := func(what string, needs uint32) error {
		return fmt.Errorf("%s %w: it needs version %d, and the cluster is at version %d", what, ErrNotInForce, needs, version)
	}
	if k := d.kind; k != nil && max(k.Version, k.service.Since) > version {
		return tooNew(k.Name, max(k.Version, k.service.Since))
	}
	if d.Since > version {
		return tooNew("this change", d.Since)
	}
	for i := 0; premises != nil && i < len(premises.Resources); i++ {
		if s := m.services.owners[premises.Resources[i].Key.ID().Type]; s != nil && s.Since > version {
			return tooNew("service "+s.Name, s.Since)
		}
	}
	return nil
}

// checkVersion returns ErrFormat for a version that this program does not know.
func checkVersion(v uint32) error {
	if v < 1 || v > StateVersion {
		return fmt.Errorf("%w: state version %d, but this release supports 1 to %d", ErrFormat, v, StateVersion)
	}
	return nil
}

// versionFields is a version in one byte; the fields behind it are of that version.
func versionFields(f *fields.Walk, v uint32) {
	f.Version = uint32(f.Byte(byte(v)))
	if err := checkVersion(f.Version); err != nil && f.Reading {
		f.Fail(err)
	}
}

func formatVersion(v uint32) string { return strconv.FormatUint(uint64(v), 10) }

// isRolling reports whether there is a cluster, in RollingVersion or a later one.
func (s *state) isRolling() bool {
	return s.settings.ClusterID != "" && s.settings.Version >= RollingVersion
}
