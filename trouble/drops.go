package trouble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// dropRules maps each cause of message loss to its finding. The text follows "Dropped N messages, most recently D ago:
// ".
var dropRules = map[loss.Cause]struct {
	kind    kind
	subject SubjectType
	text    string
}{
	loss.Expired: {
		expired, QueueSubject,
		"the retention period expired before a consumer deleted them. Check the consumers, or raise MessageRetentionPeriod.",
	},
	loss.DamagedBody: {lost, QueueSubject, "their content was corrupt on every node. Check the disks."},
	loss.Undeliverable: {
		deliveriesLost, TopicSubject,
		"delivery failed permanently, and no dead-letter queue accepted them.",
	},
	loss.HandlerFailed: {
		deliveriesLost, TopicSubject,
		"a function's handler threw or timed out on every attempt, and no failure destination or dead-letter queue accepted them. Check the handler's log.",
	},
	loss.DamagedTopic: {deliveriesLost, TopicSubject, "they were pending when an internal error disabled the topic."},
	loss.ReplaySkipped: {
		replaySkipped, TopicSubject,
		"a replay skipped them because no node could read them. Check the disks, and repeat the replay when all nodes are up.",
	},
	loss.Deduplicated: {
		deliveriesDeduplicated, TopicSubject,
		"the topic accepted them, but a subscribed FIFO queue had already seen their deduplication IDs. " +
			"Use IDs that are unique across all senders to that queue, and give the topic and the queue the same deduplication scope.",
	},
	loss.Unsubscribed: {deliveriesDiscarded, TopicSubject, "they were still pending when their subscription or the topic was deleted."},
	loss.SMSNotSent:   {smsNotSent, TopicSubject, "Holdfast does not send SMS messages. Remove the sms subscription."},
	loss.NoSuchBus: {
		noSuchBus, AccountSubject,
		"PutEvents named an event bus that does not exist. The leader's log has the name. Create the bus, or correct EventBusName.",
	},
}

// targetDropTexts overrides the texts in dropRules when the subject is an event bus or schedule group.
var targetDropTexts = map[loss.Cause]string{
	loss.DamagedTopic: "they were pending when an internal error occurred.",
	loss.Deduplicated: "a FIFO queue had received the same body within its deduplication interval. Make each body unique.",
	loss.Unsubscribed: "they were still pending when their target was deleted.",
}

// singular converts a text in dropRules from plural to singular, for a single dropped message.
var singular = strings.NewReplacer("them", "it", "they were", "it was", "their deduplication IDs", "its deduplication ID", "their", "its")

func (r *Report) examineDrops() {
	for i := range r.facts.Drops {
		d := &r.facts.Drops[i]
		rule := dropRules[d.Cause]
		subject := Subject{rule.subject, d.Account, cmp.Or(d.Name, d.Account)}
		if rule.subject == TopicSubject {
			subject = SubjectOfTopic(sns.TopicKey{Account: d.Account, Name: d.Name})
		}
		ofTarget := subject.Type != rule.subject
		if ofTarget {
			rule.text = cmp.Or(targetDropTexts[d.Cause], rule.text)
		}
		r.began(rule.kind, subject, d.First, func(sh shell) (string, string) {
			text := fmt.Sprintf("Dropped %s, most recently %s ago: %s", count(int(d.Count), "message"), span(r.facts.Now.Sub(d.Last)), rule.text)
			if d.Count == 1 {
				text = fmt.Sprintf("Dropped 1 message %s ago: %s", span(r.facts.Now.Sub(d.Last)), singular.Replace(rule.text))
			}
			if ofTarget {
				detail, command := r.describeTargetDrop(sh, d, subject)
				return text + detail, command
			}
			subscription := "subscription " + sh.arnOf(sns.TopicKey{Account: d.Account, Name: d.Name}, d.Latest.Subscription)
			return text + latestDelivery(d, subscription, "RedrivePolicy"), r.inspect(sh, rule.subject, d.Name)
		})
	}
}

func (r *Report) examineUnsentSMS(n Node) {
	if ago := r.facts.Now.Sub(n.LastUnsentSMS); n.LastUnsentSMS != 0 && ago < loss.Window {
		r.seen(smsNotSent, nodeSubject(n.Name), "", func(shell) (string, string) {
			return fmt.Sprintf("The node accepted a Publish request with a PhoneNumber %s ago, but Holdfast does not send SMS messages. "+
				"The node's log shows which account sent the request.", span(ago)), ""
		})
	}
}

// latestDelivery returns a sentence that names the subscription or target of the last drop, and why delivery failed.
func latestDelivery(d *loss.Record, recipient, deadLetterSetting string) string {
	if d.Latest.Subscription == (sns.SubscriptionID{}) {
		return ""
	}
	text := " The most recent delivery was for " + recipient
	switch {
	case d.Cause == loss.HandlerFailed && d.Latest.DeadLettering == 0:
		return fmt.Sprintf("%s. To keep failed events, set a %s, or give the function an OnFailure destination.", text, deadLetterSetting)
	case d.Cause == loss.HandlerFailed:
		return fmt.Sprintf("%s, and keeping it also failed (%v). Fix both causes.", text, d.Latest.DeadLettering)
	case d.Cause != loss.Undeliverable:
		return text + "."
	case d.Latest.DeadLettering == 0:
		return fmt.Sprintf("%s (%v), which had no dead-letter queue. Set a %s to keep failed deliveries.", text, d.Latest.Outcome, deadLetterSetting)
	}
	return fmt.Sprintf("%s (%v), and sending to its dead-letter queue also failed (%v). Fix both causes.", text, d.Latest.Outcome, d.Latest.DeadLettering)
}

// describeTargetDrop returns text that names the target of the last drop and its rule or schedule, and a command that
// lists the targets. The command is empty if the event bus or schedule group was deleted.
func (r *Report) describeTargetDrop(sh shell, d *loss.Record, group Subject) (text, command string) {
	source, recipient := d.Latest.SourceARN, "a target"
	for _, g := range r.facts.Targets {
		if g.Topic != (sns.TopicKey{Account: d.Account, Name: d.Name}) {
			continue
		}
		command = sh.listTargets(group)
		if i := slices.IndexFunc(g.Targets, func(t targetfacts.Target) bool { return t.ID == d.Latest.Subscription }); i >= 0 {
			source = g.Targets[i].SourceARN // older loss records have no SourceARN
			if name := g.Targets[i].Name; name != "" {
				recipient = fmt.Sprintf("the target %q", name)
			}
		}
	}
	switch {
	case source == "":
	case d.Cause == loss.Unsubscribed:
		return " The last such target belonged to " + SubjectOfSource(source).String() + ".", command
	default:
		recipient += " of " + SubjectOfSource(source).String()
	}
	return latestDelivery(d, recipient, "DeadLetterConfig"), command
}

// inspect returns the command that shows a queue or a topic's subscriptions, or "" if the queue or topic was deleted.
func (r *Report) inspect(sh shell, subject SubjectType, name string) string {
	if q := r.queues[sqs.QueueKey{Account: sh.account, Name: name}]; subject == QueueSubject && q != nil {
		return sh.queue("show", q)
	}
	exists := func(t *sns.Checkup) bool { return t.Topic == sns.TopicKey{Account: sh.account, Name: name} }
	if subject == TopicSubject && slices.ContainsFunc(r.facts.Topics, exists) {
		return sh.subscriptions(name)
	}
	return ""
}
