package raftfsm

import (
	"errors"
	"fmt"
	"strconv"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/pure/fields"
)

// StateVersion is the newest state version that this release supports. A state version defines the set of commands,
// their behavior in apply, and the encoding of results and snapshots. See docs/extending.md before changing any of
// these.
const StateVersion = 6

// RollingVersion is the first state version that supports rolling upgrades. This release can read older versions, but
// neither proposes commands nor serves requests in them.
const RollingVersion = 2

// SendRetryVersion is the first version that has the setting send-retry-window.
const SendRetryVersion = 4

// ErrNotInForce means that a command needs a state version that the cluster has not reached yet.
var ErrNotInForce = errors.New("needs a newer state version")

// SetVersion activates a newer state version. It does nothing if the cluster has already reached that version, and
// fails with a *SettingError if the version exceeds Settings.VersionLimit.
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
		panic(err) // this release cannot follow the other replicas into the new version
	}
	if s.Version < RollingVersion {
		m.state.sessions = sessions{} // their processes have exited, and their cached errors lack the structured fields
	}
	if s.Version < loss.Version && c.Version >= loss.Version {
		m.state.losses = loss.NewLedger(m.state.dropTotals())
	}
	s.Version = c.Version
	m.publish(s)
	return nil
}

// Version returns the state version in which to encode new entries and responses to other nodes.
func (m *Machine) Version() uint32 {
	s := m.published.Load()
	if s.ClusterID == "" {
		return RollingVersion
	}
	return max(s.Version, RollingVersion)
}

// InForce returns ErrNotInForce if a command or its preconditions need a state version that is not active yet.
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
		t := premises.Resources[i].Key.ID().Type
		if s := m.services.owners[t]; s != nil && s.ResourceTypes[t] > version {
			return tooNew("this resource of the service "+s.Name, s.ResourceTypes[t])
		}
	}
	return nil
}

// checkVersion returns ErrFormat for a state version that this release does not support.
func checkVersion(v uint32) error {
	if v < 1 || v > StateVersion {
		return fmt.Errorf("%w: state version %d, but this release supports 1 to %d", ErrFormat, v, StateVersion)
	}
	return nil
}

// versionFields encodes or decodes a state version as one byte. The fields that follow use that version.
func versionFields(f *fields.Walk, v uint32) {
	f.Version = uint32(f.Byte(byte(v)))
	if err := checkVersion(f.Version); err != nil && f.Reading {
		f.Fail(err)
	}
}

func formatVersion(v uint32) string { return strconv.FormatUint(uint64(v), 10) }

// isRolling reports whether the cluster has been bootstrapped and is at RollingVersion or later.
func (s *state) isRolling() bool {
	return s.settings.ClusterID != "" && s.settings.Version >= RollingVersion
}
