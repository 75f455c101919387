// Package trouble diagnoses problems with nodes, queues and topics. It is pure: it turns facts into findings, with no
// clock and no I/O. docs/findings.md describes the rules for operators.
//
// [Examine] checks [Facts] against all rules and returns a [Report], and [Report.Select] returns the findings that one
// caller asks for. A rule only records that it matched. The text and suggested command are generated on selection, so a
// report on ten thousand queues is cheap, and can serve callers that reach the node at different addresses.
//
// The rules are in files named after their subjects, such as nodes.go, messages.go and policies.go. Other services add
// their findings as [Facts.Problems]. A finding reveals nothing about accounts other than that of its subject, and no
// suggested command deletes a message.
package trouble
