// Package rolespec has the facts about IAM roles that the state machine shares with the APIs.
package rolespec

// Version is the state version that introduced roles, their sessions and OIDC providers.
const Version = 6

// The durations of sessions, in seconds (STS API reference, AssumeRole).
const (
	MinSession = 900
	// DefaultSession is also the default and the minimum of a role's MaxSessionDuration, and the limit for role chaining.
	DefaultSession = 3_600
	MaxSession     = 43_200
)

// SessionKeyID returns the ID of the session key of the role with the given ID. No access key can have it.
func SessionKeyID(roleID string) string { return "role/" + roleID }
