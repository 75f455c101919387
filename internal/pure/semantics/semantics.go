// Package semantics decides which stored access policies are legacy policies: those that keep the
// meaning they had in earlier releases, so that an upgrade denies nothing new. The state machines
// record that with each policy, and package policy defines the two meanings.
package semantics

import "holdfast.internal/pure/fields"

// Version is the state version from which a policy that is set has the current semantics.
const Version = 5

// IsLegacy reports whether a policy that is set in a state version is a legacy policy.
func IsLegacy(version uint32) bool { return version < Version }

// Walk encodes or decodes the snapshot flag that marks a policy as legacy. An empty text means no policy.
func Walk(f *fields.Walk, text string, legacy bool) bool {
	if text == "" {
		return false
	}
	return !f.Since(Version) || f.Bool(legacy)
}

// DenyVersion is the state version from which an explicit Deny in a queue or topic policy stops targets, alarms and
// event source mappings. Such a sender is exempt only while both the sender and the policy "predate Deny", meaning that
// both were last written before this version.
const DenyVersion = 6

// PredatesDeny reports whether a state version is before DenyVersion.
func PredatesDeny(version uint32) bool { return version < DenyVersion }

// WalkPredatesDeny encodes or decodes the snapshot flag that marks a policy as last set before DenyVersion.
func WalkPredatesDeny(f *fields.Walk, text string, predates bool) bool {
	return text != "" && (!f.Since(DenyVersion) || f.Bool(predates))
}

// WalkHonorsDeny encodes or decodes the snapshot flag that marks a target or alarm as written since DenyVersion.
func WalkHonorsDeny(f *fields.Walk, honors bool) bool { return f.Since(DenyVersion) && f.Bool(honors) }
