package cluster

import (
	"slices"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/raftfsm"
)

// seedVersion returns the state version with which to bootstrap a cluster. supported is the version that all members
// are known to support, or the minimum version if one has not responded. The result is higher if that version cannot
// store the initial settings, which is safe because a release that lacks a setting cannot have been started with it.
func seedVersion(services *raftfsm.Registry, seed raftfsm.Settings, supported uint32) uint32 {
	seed.Version = supported
	for seed.Version < raftfsm.StateVersion && losesSetting(services, seed) {
		seed.Version++
	}
	if seed.VersionLimit != 0 {
		seed.Version = min(seed.Version, seed.VersionLimit)
	}
	if d := seed.Delivery; binding.NeedsVersion(d.Functions, d.FunctionTimeout, d.FunctionConcurrency) {
		return max(seed.Version, binding.Version) // despite the limit, because an older leader would deliver nothing
	}
	if seed.Access == raftfsm.PoliciesEnforce { // enforced access overrides the version limit, which would otherwise leave the cluster open
		return max(seed.Version, enforceVersion)
	}
	return seed.Version
}

// losesSetting reports whether the encoding of the seed's version omits a setting that is not at its default.
func losesSetting(services *raftfsm.Registry, seed raftfsm.Settings) bool {
	encoded, err := services.AppendCommand(nil, raftfsm.Form{Settings: seed}, nil)
	if err != nil {
		return true
	}
	decoded, _, _ := services.DecodeCommand(encoded)
	stored, ok := decoded.(raftfsm.Form)
	return !ok || slices.ContainsFunc(seed.List(), func(s raftfsm.NamedSetting) bool {
		return seed.Differs(raftfsm.DefaultSettings(), s.Name) && seed.Differs(stored.Settings, s.Name)
	})
}
