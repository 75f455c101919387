// Package semantics decides which stored access policies are legacy policies: those that keep the
// meaning they had in earlier releases, so that an upgrade denies nothing new. The state machines
// record that with each policy, and package policy defines the two meanings.
package semantics

import "holdfast.internal/pure/fields"

// Version is the state version from which a policy that is set has the current semantics.
const Version = 5

// IsLegacy reports whether a policy that is set in a state version is a legacy policy.
func IsLegacy(version uint32) bool { return version < Version }

// Walk writes or reads in a snapshot whether the policy with that text is a legacy policy.
// An empty text is no policy.
func Walk(f *fields.Walk, text string, legacy bool) bool {
	if text == "" {
		return false
	}
	return !f.Since(Version) || f.Bool(legacy)
}

// DenyVersion is the state version from which an explicit Deny in the policy of a queue or topic
// stops targets, alarms and event source mappings. It spares one of these only while both it and the
// policy predate Deny, which means that they were last written before this version.
const DenyVersion = 6

// PredatesDeny reports whether a state version is before DenyVersion.
func PredatesDeny(version uint32) bool { return version < DenyVersion }

// WalkPredatesDeny writes or reads in a snapshot whether the policy with that text was last set before DenyVersion.
func WalkPredatesDeny(f *fields.Walk, text string, predates bool) bool {
	return text != "" && (!f.Since(DenyVersion) || f.Bool(predates))
}

// WalkHonorsDeny writes or reads in a snapshot whether a target or alarm was last written at DenyVersion or later.
func WalkHonorsDeny(f *fields.Walk, honors bool) bool { return f.Since(DenyVersion) && f.Bool(honors) }
