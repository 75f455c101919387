package sns_test

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/sns"
)

// TestJobScripts runs the scripts in testdata/jobs, which can use the commands of TestScripts and jobCommand. All
// pending deliveries are printed after each command. A subscription is limited to three.
func TestJobScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/jobs", func(t *testing.T, path string) {
		s := &script{state: sns.New(), outlet: &queues{gone: map[string]bool{}}, now: start, version: 2}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.state.SetJobLimits(5, 3)
			if c := s.jobCommand(d); c != nil {
				return s.applyToJobs(c) + s.jobs()
			}
			return strings.TrimLeft(strings.TrimSpace(s.play(t, d))+"\n"+s.jobs(), "\n")
		})
	})
}

// jobCommand parses COMMAND TOPIC SUBSCRIPTION [JOB [ATTEMPT]]. It returns nil for commands unrelated to deliveries.
func (s *script) jobCommand(d *datadriven.TestData) sns.Command {
	var args [4]string
	for i, a := range d.CmdArgs {
		args[i] = a.Key
	}
	sub := sns.SubscriptionKey{Topic: key(args[0]), ID: subscription(args[1])}
	job, _ := strconv.ParseUint(args[2], 10, 64)
	attempt, _ := strconv.ParseUint(args[3], 10, 32)
	report := func(v sns.Verdict, status uint16) sns.Command {
		return sns.ReportAttempts{Reports: []sns.Report{{Subscription: sub, Job: job, Attempt: uint32(attempt), Verdict: v, Status: status}}}
	}
	if d.Cmd == "leave" {
		s.minted++
		return sns.UnsubscribeByLink{Topic: sub.Topic, Subscription: sub.ID, Token: sha256.Sum256(fmt.Append(nil, "token ", s.minted))}
	}
	return map[string]sns.Command{
		"succeeded": report(sns.Succeeded, 200), "retryable": report(sns.Retryable, 503),
		"permanent": report(sns.Permanent, 404), "overdue": report(sns.Overdue, 0),
		"retry": sns.RetryJob{Subscription: sub, Job: job}, "drop": sns.DropJob{Subscription: sub, Job: job},
		"pause": sns.PauseSubscription{Subscription: sub, Paused: true},
	}[d.Cmd]
}

func (s *script) applyToJobs(c sns.Command) string {
	_, events, refusal := s.state.Apply(s.moment(), c)
	if refusal != nil {
		return words.Describe(refusal) + "\n"
	}
	var b strings.Builder
	s.published(&b, sns.PublishBatchResult{}, events)
	return "ok\n" + b.String()
}

func (s *script) jobs() string {
	var b strings.Builder
	for _, j := range s.state.Jobs(s.now, sns.JobQuery{Limit: 100}, nil).Jobs {
		fmt.Fprintf(&b, "job %d to %s: %s, due in %v", j.Number, strings.TrimLeft(string(j.Subscription.ID[:]), "0"), j.Kind, max(0, j.DueAt.Sub(s.now)))
		if j.Attempts > 0 {
			fmt.Fprintf(&b, ", %d failed, last with %d", j.Attempts, j.Status)
		}
		b.WriteString("\n")
	}
	return b.String()
}
