package targetadmin

import (
	"fmt"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

const (
	// maxExamined is the approximate limit on rules, and separately on schedules, that one health check reads.
	maxExamined = 10_000
	// overdueAfter is how late a firing must be to count as overdue. It far exceeds normal delays and an election.
	overdueAfter = time.Minute
)

// Share returns how many items to examine per event bus or schedule group, so that the total stays within maxExamined.
// Budget that small groups do not use goes to the larger ones.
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

// ExpectsRoles reports whether a placeholder role in an account is likely to be a mistake.
func ExpectsRoles(n Viewer, account string) (expects bool) {
	n.View(func(v raftfsm.View) {
		expects = v.Settings().Access == raftfsm.PoliciesEnforce && len(v.Identities().Roles(account)) > 0
	})
	return expects
}

// IsOverdue reports whether a schedule or scheduled rule should have fired by now.
func IsOverdue(due, now sqs.Time) bool { return due <= now.Add(-overdueAfter) }

// Overdue returns the finding for an overdue schedule or scheduled rule. targets are the ARNs of its targets.
func Overdue(n Viewer, subject trouble.Subject, due sqs.Time, targets ...string) trouble.Problem {
	var cause string
	n.View(func(v raftfsm.View) { cause = reachedQuota(v, subject.Account, targets) })
	return trouble.Problem{
		Kind: "schedule-overdue", Severity: trouble.Warning, Subject: subject, Since: due,
		Describe: func(site trouble.Site) (string, string) {
			text := "The " + string(subject.Type) + " is due but has not fired, and others may be waiting too. "
			if cause != "" {
				return text + cause + " has reached its storage quota. Consume or purge messages, or have the operator raise the quota.",
					trouble.CommandLine("holdfast", "queue", "list", "--account", subject.Account, "--admin", site.Admin)
			}
			return text + "It fires once sends are no longer throttled, its target has capacity, and the leader can evaluate it. " +
				"The leader's log shows errors.", trouble.CommandLine("holdfast", "status", "--admin", site.Admin)
		},
	}
}

// reachedQuota returns a phrase naming the target queue, or else the account, that is at its storage quota, or "".
func reachedQuota(v raftfsm.View, account string, targets []string) string {
	a := v.Identities().Account(account)
	if a == nil {
		return ""
	}
	for _, arn := range targets {
		to, quota := target.ParseDestination(arn), a.Storage.QueueMessages
		if to.Kind == target.Queue && quota > 0 && v.Queues().StoredIn(sqs.QueueKey{Account: account, Name: to.Name}) >= quota {
			return fmt.Sprintf("Its target queue %q", to.Name)
		}
	}
	if a.Storage.Messages > 0 && v.StoredMessages(account) >= a.Storage.Messages {
		return "The account"
	}
	return ""
}
