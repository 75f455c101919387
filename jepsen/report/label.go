package report

import (
	"cmp"

	"holdfast.internal/jepsen/checker"
)

// labels replace the counter names that do not use standard terms. The names themselves
// cannot change: they are keys in run.json and report.json.
var labels = map[string]string{
	checker.VisibilityChanges:  "visibility changes",
	checker.LeasesAcrossFaults: "visibility timeouts across a fault",
	checker.Renewals:           "deduplication IDs reused after the window",
	checker.OutdatedHandles:    "stale FIFO receipt handles rejected",
	checker.RegistryCalls:      "requests to short-lived queues",
	checker.LimitRefusals:      "receives rejected at the in-flight limit",
	checker.RetriesUsedUp:      "retry schedules exhausted",
	checker.TopicCalls:         "requests to short-lived topics",
	checker.AnswersInLogs:      "responses matched to log entries",
}

// Label is the name of the counter in the text and HTML reports.
func (c Counter) Label() string { return cmp.Or(labels[c.Name], c.Name) }
