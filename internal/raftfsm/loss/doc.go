// Package loss accounts for the messages and deliveries that the broker drops without being asked to. It is pure: no
// clock, no I/O.
//
// A [Ledger] is part of the replicated state. raftfsm feeds it the events of sqs and sns. It keeps cluster-wide
// [Totals], which never decrease, and a [Record] for each queue or topic and [Cause] until [Window] has passed without
// another drop. Package trouble turns the records into findings. docs/findings.md lists every way in which a message
// can be dropped.
package loss
