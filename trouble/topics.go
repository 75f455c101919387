package trouble

import (
	"fmt"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func topicSubject(t *sns.Checkup) Subject {
	return Subject{TopicSubject, t.Topic.Account, t.Topic.Name}
}

func queueKey(arn sns.QueueARN) sqs.QueueKey {
	return sqs.QueueKey{Account: arn.Account, Name: arn.Name}
}

func (r *Report) realARN(key sns.SubscriptionKey) string {
	return string(sns.AppendSubscriptionARN(nil, r.facts.scope().Topic(key.Topic), key.ID))
}

func (r *Report) linkTopics() {
	for _, t := range r.facts.Topics {
		for _, route := range t.Routes {
			r.linkTopic(t, route, route.Queue, false)
			r.linkTopic(t, route, route.DeadLetters, true)
		}
	}
}

// linkTopic records that the topic sends to a queue, but only if the queue's account owns the subscription. Any account
// can name a queue in a subscription, and the queue's owner must not be advised to grant it access.
func (r *Report) linkTopic(t *sns.Checkup, route sns.Route, to sns.QueueARN, deadLetters bool) {
	if to.Region != r.facts.Region || to.Account != route.Owner {
		return
	}
	key := queueKey(to)
	if topics := r.senders[key]; len(topics) == 0 || topics[len(topics)-1] != t.Topic {
		r.senders[key] = append(topics, t.Topic)
	}
	if q := r.queues[key]; q != nil {
		if deadLetters {
			q.holdsDeadLetters = true
			q.sourceSubscriptions = append(q.sourceSubscriptions, sns.SubscriptionKey{Topic: t.Topic, ID: route.Subscription})
		}
		if t.Topic.Account == route.Owner {
			q.largestInput = max(q.largestInput, t.MaxSize)
		}
	}
}

func (r *Report) examineTopic(t *sns.Checkup) {
	subject := topicSubject(t)
	if t.Damaged {
		r.seen(damaged, subject, "", func(shell) (string, string) {
			return "An internal error has disabled the topic. The node's log shows the cause. Delete the topic and create it again.", ""
		})
		return
	}
	r.examineDeliveries(t)
	r.examineTopicPolicy(t)
	if t.HasKMSKey && !r.allEncrypted() {
		r.seen(notEncrypted, subject, "", func(sh shell) (string, string) {
			return notEncryptedText, sh.on("topic", "set", t.Topic.Name) + " " + string(sns.KmsMasterKeyID) + "="
		})
	}
	if len(t.Routes) < t.Confirmed {
		r.seen(notExamined, subject, "", func(shell) (string, string) {
			return fmt.Sprintf("Only the first %d of the topic's %d subscriptions were checked.", len(t.Routes), t.Confirmed), ""
		})
	}
	var unguarded []*sns.Route
	for i := range t.Routes {
		route := &t.Routes[i]
		r.examineTarget(t, route, route.Queue, subscribedQueueGone, "queue")
		r.examineTarget(t, route, route.DeadLetters, deadLetterQueueGone, "dead-letter queue")
		if route.DeadLetters == (sns.QueueARN{}) && route.Owner == t.Topic.Account { // only a subscription's owner can add one
			unguarded = append(unguarded, route)
		}
	}
	if len(unguarded) > 0 {
		r.noteUnguarded(t, unguarded)
	}
}

// examineTarget checks that a queue named by a subscription exists and accepts messages from the topic.
func (r *Report) examineTarget(t *sns.Checkup, route *sns.Route, to sns.QueueARN, gone kind, role string) {
	if to == (sns.QueueARN{}) {
		return
	}
	note := func(k kind, problem string, restorable bool) {
		r.seen(k, topicSubject(t), role+route.Subscription.String(), func(sh shell) (text, command string) {
			if restorable {
				command = r.restore(sh, queueKey(to))
			}
			return fmt.Sprintf("The %s %q of subscription %s %s.", role, to.Account+"/"+to.Name, sh.arnOf(t.Topic, route.Subscription), problem), command
		})
	}
	switch q := r.queues[queueKey(to)]; {
	case to.Region != r.facts.Region:
		note(gone, fmt.Sprintf("is in region %q, but this cluster's region (--region) is %q. Use an ARN in the cluster's region",
			to.Region, r.facts.Region), false)
	case to.Account != t.Topic.Account || to.Account != route.Owner:
		// Do not reveal to another account whether the queue exists.
		if q == nil || !r.admits(q, r.policyOf(q), t.Topic) {
			note(topicKeptOut, "does not accept messages from the topic. Ask the queue's owner to check the queue and its policy", false)
		}
	case q == nil:
		note(gone, "does not exist. Create the queue again, or change the subscription", sqs.ValidQueueName(to.Name))
	}
}

// maxFixed is the maximum number of subscriptions that one suggested command changes.
const maxFixed = 10

// noteUnguarded records a single finding for all of a topic's subscriptions that have no dead-letter queue.
func (r *Report) noteUnguarded(t *sns.Checkup, routes []*sns.Route) {
	r.seen(noSubscriptionDeadLetterQueue, topicSubject(t), "", func(sh shell) (string, string) {
		text := fmt.Sprintf("The topic has %s without a dead-letter queue, so messages that cannot be delivered are dropped.",
			count(len(routes), "subscription"))
		if len(routes) > maxFixed {
			text += fmt.Sprintf(" The command fixes the first %d.", maxFixed)
		}
		key := r.companion(sqs.QueueKey(t.Topic), "-undelivered", sns.IsFIFO(t.Topic.Name), func(other *queue) bool {
			return r.admits(other, policy.ParseStored(other.Policy, other.LegacyPolicy), t.Topic)
		})
		var commands []string
		if r.queues[key] == nil {
			commands = append(commands, sh.create(key.Name))
		}
		for _, route := range routes[:min(len(routes), maxFixed)] {
			commands = append(commands, sh.on("topic", "set", sh.arnOf(t.Topic, route.Subscription), deadLetterFlag(key)))
		}
		return text, inTurn(commands...)
	})
}
