package admin

import (
	"fmt"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Minimum ages at which an unfinished fan-out is reported. During a burst, events wait briefly even for healthy
// targets.
const (
	blockedBacklog = 5 * time.Second // if the fan-out is blocked on a known target
	longBacklog    = time.Minute     // if the cause of the delay is unknown
)

// backlogProblems returns a problem for each topic or event bus whose accepted messages have waited too long for
// fan-out.
func backlogProblems(backlogs []target.Backlog, now sqs.Time) (problems []trouble.Problem) {
	for _, b := range backlogs {
		if age := now.Sub(b.Oldest); age < blockedBacklog || b.WaitsFor.ARN == "" && age < longBacklog {
			continue
		}
		subject := trouble.SubjectOfTopic(sns.TopicKey{Account: b.Account, Name: b.Topic})
		problems = append(problems, trouble.Problem{
			Kind: "fan-out-waiting", Severity: trouble.Warning, Subject: subject, Since: b.Oldest,
			Describe: func(site trouble.Site) (string, string) { return describeBacklog(b, subject, site) },
		})
	}
	return problems
}

func describeBacklog(b target.Backlog, subject trouble.Subject, site trouble.Site) (text, command string) {
	text = fmt.Sprintf("Accepted events that have not reached all their targets: %d. ", b.Count)
	if subject.Type == trouble.TopicSubject {
		text = fmt.Sprintf("Accepted publishes that have not reached all their subscriptions: %d. ", b.Count)
	}
	command = trouble.CommandLine("holdfast", "queue", "list", "--account", b.Account, "--admin", site.Admin)
	if b.WaitsFor.ARN == "" {
		return text + "They wait while the account is beyond its storage quota or has too many pending deliveries, " +
			"and while the cluster is out of memory or disk space. Consume or purge messages.", command
	}
	text += "The oldest waits for a target of " + trouble.SubjectOfSource(b.WaitsFor.SourceARN).String() + ": "
	if to := target.ParseDestination(b.WaitsFor.ARN); to.Kind == target.Queue {
		return text + fmt.Sprintf("the queue %q or its account is beyond a storage quota. "+
			"Consume or purge messages, or have the operator raise the quota.", to.Name), command
	}
	return text + b.WaitsFor.ARN + " has no capacity, because of a storage quota, too many pending deliveries, or a backlog in its account. " +
		"Consume or purge messages, or fix the endpoints that fail.", command
}
