// Package clock maintains cluster time: the time that the leader stamps on log entries, and each other member's
// estimate of it. The package does no network I/O: the caller carries a Reading between nodes in ping responses. The
// comment on [Clock] explains the mechanism.
package clock
