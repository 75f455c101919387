package trouble

import (
	"fmt"
	"strings"

	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// failingAttempts is the number of consecutive failures after which a target is reported as failing. With the retry
// delays of a single event, this gives a function 15 seconds to restart.
const failingAttempts = 5

func queueOf(arn string) sqs.QueueKey {
	d := target.ParseDestination(arn)
	return sqs.QueueKey{Account: d.Account, Name: d.Name}
}

// linkTargets marks the dead-letter queues of targets, which are always in the target's account.
func (r *Report) linkTargets() {
	for _, g := range r.facts.Targets {
		for i := range g.Targets {
			t := &g.Targets[i]
			q := r.queues[queueOf(t.DeadLetterARN)]
			if q == nil {
				continue
			}
			q.holdsDeadLetters, q.hasSourceTarget = true, true
			if t.Subscribed {
				q.sourceTargets = append(q.sourceTargets, t)
			}
		}
	}
}

// targetRules are the checks that run on each target. Targets of one bus or group that share a cause produce a single
// finding, because thousands of schedules can send to the same queue.
var targetRules = []struct {
	kind     kind
	cause    func(t *targetfacts.Target) (key string, applies bool)
	describe func(r *Report, sh shell, topic sns.TopicKey, t *targetfacts.Target) (text, command string)
}{
	{targetDenied, func(t *targetfacts.Target) (string, bool) { return t.ARN, t.Denied && !t.Idle }, (*Report).describeDenied},
	{targetDenied, withDenial(target.Denied), describeDenial(target.Denied)},
	{targetDenied, withAccessDenied, (*Report).describeAccessDenied},
	{denyNotApplied, withDenial(target.Unenforced), describeDenial(target.Unenforced)},
	{denyNotApplied, withDenial(target.Exempt), describeDenial(target.Exempt)},
	{targetGone, func(t *targetfacts.Target) (string, bool) { return t.ARN, t.Gone && t.InUse() }, (*Report).describeGone},
	{deadLetterQueueGone, func(t *targetfacts.Target) (string, bool) { return t.DeadLetterARN, t.DeadLetterGone && t.InUse() }, (*Report).describeDeadLetterGone},
	{targetPaused, func(t *targetfacts.Target) (string, bool) { return "", t.Paused }, (*Report).describePaused},
	{targetFailing, func(t *targetfacts.Target) (string, bool) { return t.ARN, isFailing(t) }, (*Report).describeFailing},
	{noTargetDeadLetterQueue, func(t *targetfacts.Target) (string, bool) { return "", t.DeadLetterARN == "" && !t.Idle }, (*Report).describeNoDeadLetterQueue},
	{placeholderRole, withPlaceholder, (*Report).describePlaceholder},
}

func isFailing(t *targetfacts.Target) bool {
	return !t.Paused && t.Pending > 0 && t.Failures >= failingAttempts
}

func (r *Report) examineTargets(g targetfacts.Group) {
	group := SubjectOfTopic(g.Topic)
	if g.Incomplete {
		r.seen(notExamined, group, "", func(shell) (string, string) {
			return fmt.Sprintf("Only the first %d of its targets were checked.", len(g.Targets)), ""
		})
	}
	for _, rule := range targetRules {
		affected := map[string]int{} // number of affected targets, by cause
		for i := range g.Targets {
			t := &g.Targets[i]
			cause, applies := rule.cause(t)
			if !applies {
				continue
			}
			if affected[cause]++; affected[cause] > 1 {
				continue
			}
			r.seen(rule.kind, SubjectOfSource(t.SourceARN), cause, func(sh shell) (string, string) {
				text, command := rule.describe(r, sh, g.Topic, t)
				if others := affected[cause] - 1; others > 0 {
					text += fmt.Sprintf(" This also applies to %s in %s.", count(others, "other target"), group)
				}
				return text, command
			})
		}
	}
}

func (*Report) describeDenied(sh shell, _ sns.TopicKey, t *targetfacts.Target) (text, command string) {
	queue := queueOf(t.ARN).Name
	return fmt.Sprintf("The queue %q has no policy that allows messages from the rule, so deliveries to it fail. "+
		"Allow sqs:SendMessage for the service events.amazonaws.com with the aws:SourceArn %s.", queue, t.SourceARN), sh.on("queue", "show", queue)
}

func withAccessDenied(t *targetfacts.Target) (string, bool) {
	if !t.AccessDenied {
		return "", false
	}
	return t.RoleARN + " " + t.DeniedARN, t.InUse()
}

func (*Report) describeAccessDenied(sh shell, _ sns.TopicKey, t *targetfacts.Target) (text, command string) {
	result, command := "fail", sh.listTargets(SubjectOfSource(t.SourceARN))
	if d := target.ParseDestination(t.DeniedARN); d.Kind == target.Function {
		result, command = "wait, and fail at their maximum age", sh.on("function", "show", d.Name)
		if t.RoleARN != "" {
			command = sh.on("role", "show", t.RoleARN[strings.LastIndexByte(t.RoleARN, '/')+1:])
		}
	}
	return fmt.Sprintf("Deliveries to %s %s, because %s", t.DeniedARN, result, t.AccessDenial), command
}

func withPlaceholder(t *targetfacts.Target) (string, bool) {
	return t.Placeholder, t.Placeholder != "" && !target.IsDefaultRole(t.Placeholder) && !t.Idle
}

func (*Report) describePlaceholder(sh shell, _ sns.TopicKey, t *targetfacts.Target) (text, command string) {
	return fmt.Sprintf("The RoleArn %q is a placeholder, because the account had no such role when the target was written. No role's policies "+
		"limit its deliveries. Write the target again with the ARN of an existing role.", t.Placeholder), sh.listTargets(SubjectOfSource(t.SourceARN))
}

// deniedBy returns the ARN of the destination, or else of the dead-letter queue, whose policy has a Deny with the given
// effect. It returns "" if neither has one.
func deniedBy(t *targetfacts.Target, effect target.Denial) string {
	switch effect {
	case t.Denial:
		return t.ARN
	case t.DeadLetterDenial:
		return t.DeadLetterARN
	}
	return ""
}

func withDenial(effect target.Denial) func(*targetfacts.Target) (string, bool) {
	return func(t *targetfacts.Target) (string, bool) {
		arn := deniedBy(t, effect)
		return "deny " + arn, arn != "" && t.InUse()
	}
}

func describeDenial(effect target.Denial) func(*Report, shell, sns.TopicKey, *targetfacts.Target) (text, command string) {
	return func(r *Report, sh shell, _ sns.TopicKey, t *targetfacts.Target) (text, command string) {
		d := target.ParseDestination(deniedBy(t, effect))
		noun, command, result := "queue", sh.on("queue", "show", d.Name), "Deliveries to it fail."
		switch {
		case d.Kind == target.Topic:
			noun, command = "topic", sh.on("topic", "show", d.Name)
		case t.Denial != effect:
			noun, result = "dead-letter queue", "Failed deliveries are lost."
		}
		if result += " Remove the Deny, or change the target."; effect != target.Denied {
			result = target.ExemptionText("target", r.facts.AccessEnforced, r.facts.StateVersion >= semantics.DenyVersion)
		}
		return fmt.Sprintf("The policy of the %s %q explicitly denies the %s. %s", noun, d.Name, SubjectOfSource(t.SourceARN).Type, result), command
	}
}

func (r *Report) describeGone(sh shell, _ sns.TopicKey, t *targetfacts.Target) (text, command string) {
	d := target.ParseDestination(t.ARN)
	noun, fix := "event bus", "Create it again"
	switch d.Kind {
	case target.Queue:
		noun, command = "queue", r.restore(sh, queueOf(t.ARN))
	case target.Topic:
		noun, command = "topic", sh.on("topic", "create", d.Name)
	case target.Function:
		noun, fix, command = "function", "Bind it to a URL (holdfast function bind)", sh.holdfast("function", "list")
	}
	return fmt.Sprintf("The target %s %q does not exist, so deliveries to it fail. %s, or change the target.", noun, d.Name, fix), command
}

func (r *Report) describeDeadLetterGone(sh shell, _ sns.TopicKey, t *targetfacts.Target) (string, string) {
	key := queueOf(t.DeadLetterARN)
	return fmt.Sprintf("The target's dead-letter queue %q does not exist, so failed deliveries are lost. "+
		"Create the queue again, or change the target.", key.Name), r.restore(sh, key)
}

func (*Report) describePaused(sh shell, _ sns.TopicKey, t *targetfacts.Target) (string, string) {
	if !t.Subscribed {
		return "A restore has paused the schedule, because its function may have been invoked after the backup. " +
			"The command resumes everything that is paused.", sh.holdfast("topic", "resume", "--all")
	}
	return fmt.Sprintf("A restore or an operator has paused the target %s, which has %s. The command resumes it.",
		t.ARN, pendingOf([]sns.Stalled{{Jobs: t.Pending}})), onTarget("resume", t, "--admin", sh.Admin)
}

func (*Report) describeFailing(sh shell, _ sns.TopicKey, t *targetfacts.Target) (string, string) {
	callee := "the target " + t.ARN
	if target.ParseDestination(t.ARN).Kind != target.Function {
		callee = "the function that was the target before " + t.ARN
	}
	return fmt.Sprintf("The last %d calls of %s failed, and it has %s. Fix the function before the retries are exhausted.",
		t.Failures, callee, pendingOf([]sns.Stalled{{Jobs: t.Pending}})), onTarget("deliveries", t, "--admin", sh.Admin)
}

func (*Report) describeNoDeadLetterQueue(sh shell, _ sns.TopicKey, t *targetfacts.Target) (string, string) {
	return fmt.Sprintf("The target %s has no dead-letter queue, so messages that cannot be delivered are dropped. Give the target one (DeadLetterConfig).",
		t.ARN), sh.listTargets(SubjectOfSource(t.SourceARN))
}
