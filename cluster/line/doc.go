// Package line is the leader's long-poll queue. Receives wait here for messages in arrival order, and are proposed only
// when there are messages for them. The package reads the replicated state, but knows nothing about Raft or other
// nodes.
package line
