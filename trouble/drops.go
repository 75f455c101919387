package trouble

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/loss"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// dropRules has the finding for each cause. The text follows "Dropped N messages, the last D ago: ".
var dropRules = map[loss.Cause]struct {
	kind    kind
	subject SubjectType
	text    string
}{
	loss.Expired: {
		expired, QueueSubject,
		"the retention period ended before a consumer deleted them. Check the consumers, or raise MessageRetentionPeriod.",
	},
	loss.DamagedBody: {lost, QueueSubject, "their content was damaged on every node. Check the disks."},
	loss.Undeliverable: {
		deliveriesLost, TopicSubject,
		"delivery failed, and no dead-letter queue took them.",
	},
	loss.DamagedTopic: {deliveriesLost, TopicSubject, "they were pending when a fault of the broker closed the topic."},
	loss.ReplaySkipped: {
		replaySkipped, TopicSubject,
		"a replay skipped them because no member could read them. Check the disks, and replay again when all members are up.",
	},
	loss.Deduplicated: {
		deliveriesDeduplicated, TopicSubject,
		"the topic accepted them, but a subscribed FIFO queue had already seen their deduplication IDs. " +
			"Use IDs that are unique among all senders of that queue, and give topic and queue the same deduplication scope.",
	},
	loss.Unsubscribed: {deliveriesDiscarded, TopicSubject, "they were still pending when their subscription or the topic was deleted."},
	loss.SMSNotSent:   {smsNotSent, TopicSubject, "Holdfast does not send text messages. Remove the sms subscription."},
}

// singular rewrites a text of dropRules for one message.
var singular = strings.NewReplacer("them", "it", "they were", "it was", "their deduplication IDs", "its deduplication ID", "their", "its")

func (r *Report) examineDrops() {
	for i := range r.facts.Drops {
		d := &r.facts.Drops[i]
		rule := dropRules[d.Cause]
		r.began(rule.kind, Subject{rule.subject, d.Account, d.Name}, d.First, func(sh shell) (string, string) {
			text := fmt.Sprintf("Dropped %s, the last %s ago: %s", count(int(d.Count), "message"), span(r.facts.Now.Sub(d.Last)), rule.text)
			if d.Count == 1 {
				text = fmt.Sprintf("Dropped 1 message %s ago: %s", span(r.facts.Now.Sub(d.Last)), singular.Replace(rule.text))
			}
			return text + r.latestDelivery(d), r.inspect(sh, rule.subject, d.Name)
		})
	}
}

func (r *Report) examineUnsentSMS(n Node) {
	if ago := r.facts.Now.Sub(n.LastUnsentSMS); n.LastUnsentSMS != 0 && ago < loss.Window {
		r.seen(smsNotSent, nodeSubject(n.Name), "", func(shell) (string, string) {
			return fmt.Sprintf("It accepted a publish to a PhoneNumber %s ago, but Holdfast does not send text messages. "+
				"The log names the account.", span(ago)), ""
		})
	}
}

// latestDelivery names the subscription of the last drop, and why its delivery failed.
func (r *Report) latestDelivery(d *loss.Record) string {
	if d.Latest.Subscription == (sns.SubscriptionID{}) {
		return ""
	}
	text := " The last was for subscription " + r.arnOf(sns.TopicKey{Account: d.Account, Name: d.Name}, d.Latest.Subscription)
	switch {
	case d.Cause != loss.Undeliverable:
		return text + "."
	case d.Latest.DeadLettering == 0:
		return fmt.Sprintf("%s (%v), which had no dead-letter queue. With a RedrivePolicy such messages are kept.", text, d.Latest.Outcome)
	}
	return fmt.Sprintf("%s (%v), whose dead-letter queue failed too (%v). Fix both.", text, d.Latest.Outcome, d.Latest.DeadLettering)
}

// inspect is the command that shows a queue or the subscriptions of a topic; empty if it was deleted.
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
