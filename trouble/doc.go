// Package trouble tells what is wrong with nodes, queues and topics: facts in, findings out.
// It is pure: no clock, no I/O. docs/troubleshooting.md has the rules for operators.
//
// The face: [Examine] holds [Facts] against all rules and gives a [Report], of which
// [Report.Select] takes what one reader asks for. A rule only notes that it applies; text and
// command are written for the findings that are selected. So a report on ten thousand queues
// is cheap, and serves readers who reach the node by different addresses.
//
// The rules are in nodes.go, backups.go, messages.go, drops.go, attributes.go,
// dead_letter_queues.go, topics.go, deliveries.go, targets.go, policies.go and queue_policies.go.
// Other services add their findings as [Facts.Problems]. A finding tells nothing
// of an account but that of its subject, and no command deletes a message.
package trouble
