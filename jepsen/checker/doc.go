// Package checker checks a recorded history for behavior that a broker must never show, whatever faults occurred.
//
// Every check is sound. An operation takes effect at one unknown instant between its call and its return. An operation
// with an unknown outcome takes effect at any time after its call, or never. A violation is reported only if no choice
// of these instants explains the history, so every report is a proof.
//
// The checks make these assumptions. Clients do not retry automatically, and every body is sent once; a resent FIFO
// message has the same deduplication ID and a different body. A receive attempt ID is reused only if the receive got no
// response. Messages move between queues in one direction, never in a cycle. Retention is longer than the run.
//
// Most checks compare time intervals. For short histories, such as those of one queue name or of a few messages in a
// FIFO group, Porcupine searches for a valid order. A search that times out leaves the history undecided.
//
// Topics are checked by what their subscribers received. A subscriber is either a queue that a single client drains, or
// the harness's own HTTP endpoint. The cluster checks also use data that clients cannot see: samples of the nodes'
// status, and their dumped Raft logs.
//
// Nothing may happen early. Lateness is tolerated for Options.Slack, plus the duration of any faults and harness stalls
// in between.
package checker
