package targetadmin

import (
	"time"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

const (
	// maxExamined is about how many rules, and how many schedules, one examination reads.
	maxExamined = 10_000
	// overdueAfter is far beyond the usual delay, and allows for an election.
	overdueAfter = time.Minute
)

// Share returns how many items to examine of each bus or group. What the small ones leave
// is shared by the others.
func Share[G any](groups []G, size func(G) int) int {
	for share := maxExamined; ; share = share * 3 / 4 {
		total := 0
		for _, g := range groups {
			total += min(size(g), share)
		}
		if total <= maxExamined || share == 1 {
			return share
		}
	}
}

// IsOverdue reports whether a schedule or scheduled rule should have fired by now.
func IsOverdue(due, now sqs.Time) bool { return due <= now.Add(-overdueAfter) }

// Overdue returns the finding of an overdue schedule or scheduled rule.
func Overdue(subject trouble.Subject, due sqs.Time) trouble.Problem {
	return trouble.Problem{
		Kind: "schedule-overdue", Severity: trouble.Warning, Subject: subject, Since: due,
		Describe: func(site trouble.Site) (string, string) {
			return "The " + string(subject.Type) + " is due but has not fired, and others may be waiting too. It fires once sends are no longer " +
					"throttled, its target is below the storage quota, and the leader can evaluate it. The leader's log shows errors.",
				trouble.CommandLine("holdfast", "status", "--admin", site.Admin)
		},
	}
}
