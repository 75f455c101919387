package cloudwatchadmin

import (
	"fmt"
	"slices"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

var (
	alarmLimit  = adminapi.SharedLimit{Limit: cloudwatch.MaxAlarms, Kind: "alarm-limit", Plural: "alarms", Remedy: "Delete alarms that are no longer needed."}
	seriesLimit = adminapi.SharedLimit{
		Limit: cloudwatch.MaxSeries, Kind: "custom-metric-limit", Plural: "custom metrics",
		Remedy: "Each combination of name, dimensions and unit counts until a day after its last datapoint was put, so use fewer dimension values.",
	}
)

func (s *service) addProblems(facts *trouble.Facts) {
	s.node.View(func(v raftfsm.View) {
		version := v.Settings().Version
		facts.Problems = append(facts.Problems, alarmLimit.Problems(version, cloudwatch.AlarmUsage(v))...)
		facts.Problems = append(facts.Problems, seriesLimit.Problems(version, cloudwatch.SeriesUsage(v, facts.Now))...)
		for _, held := range cloudwatch.Held(v) {
			facts.Problems = append(facts.Problems, eventsDelayed(held))
		}
	})
	alarms := s.alarms()
	if len(alarms) == 0 {
		return
	}
	deadLetterQueues := map[sqs.QueueKey]bool{}
	for _, q := range facts.Queues {
		if q.MaxReceiveCount > 0 && q.DeadLetterTarget != q.Queue {
			deadLetterQueues[q.DeadLetterTarget] = true
		}
	}
	for _, a := range alarms {
		if a.Status.Value == cloudwatch.StateAlarm {
			facts.Problems = append(facts.Problems, firing(a))
		}
		if topic, exists := s.topicWithoutSubscriber(a); topic != "" && a.ActionsEnabled {
			facts.Problems = append(facts.Problems, noSubscriber(a, topic, exists))
		}
		if topic, effect := s.denyingTopic(a, facts.Now); effect != target.NotDenied && a.ActionsEnabled {
			facts.Problems = append(facts.Problems, denied(a, topic, effect, facts))
		}
		metrics := metricsOf(a)
		if i := slices.IndexFunc(metrics, s.cannotExist); i >= 0 {
			facts.Problems = append(facts.Problems, unknownMetric(a, metrics[i]))
			continue
		}
		for _, m := range metrics {
			if m.Namespace == "AWS/SQS" && m.Name == "NumberOfMessagesSent" &&
				deadLetterQueues[sqs.QueueKey{Account: a.Account, Name: m.Dimensions[0].Value}] {
				facts.Problems = append(facts.Problems, blind(a, m.Dimensions[0].Value))
				break
			}
		}
	}
}

// cannotExist reports whether m can never have data: no service emits it, and PutMetricData would reject it.
func (s *service) cannotExist(m metricdata.Metric) bool {
	if isFindings(m) {
		return watchedSeverity(m) == ""
	}
	return cloudwatch.IsReserved(m.Namespace) && !s.node.MetricStore().Declares(metricquery.StoreMetric("", m))
}

// topicWithoutSubscriber returns the first of an alarm's topics that has no confirmed subscription, and whether that
// topic exists. It reads the current state, because the topic list in trouble.Facts may predate the alarm.
func (s *service) topicWithoutSubscriber(a *cloudwatch.Alarm) (name string, exists bool) {
	actions := actionsOf(a)
	s.node.View(func(v raftfsm.View) {
		for _, action := range actions {
			if key := (sns.TopicKey{Account: a.Account, Name: action.Topic}); v.Topics().Receivers(key) == 0 {
				name, exists = key.Name, v.Topics().Has(key)
				return
			}
		}
	})
	return name, exists
}

// denyingTopic returns the alarm's topic whose policy has the strongest explicit Deny against it, and the effect.
func (s *service) denyingTopic(a *cloudwatch.Alarm, now sqs.Time) (name string, effect target.Denial) {
	from, actions := a.Sender(s.node.Settings().ARNs()), actionsOf(a)
	s.node.View(func(v raftfsm.View) {
		for _, action := range actions {
			if d := v.Denial(now, from, fsm.ResourceID{Type: fsm.Topic, Account: a.Account, Name: action.Topic}); d > effect {
				name, effect = action.Topic, d
			}
		}
	})
	return name, effect
}

// wouldBeDenied implements adminapi.Part.Denied.
func (s *service) wouldBeDenied(facts *trouble.Facts) (lines []string) {
	scope := s.node.Settings().ARNs()
	for _, a := range s.alarms() {
		if topic, effect := s.denyingTopic(a, facts.Now); effect == target.Unenforced && a.ActionsEnabled {
			to := scope.Topic(sns.TopicKey{Account: a.Account, Name: topic})
			lines = append(lines, adminapi.DeniedDelivery(a.Sender(scope).ARN, to, "the topic's policy explicitly denies the alarm"))
		}
	}
	return lines
}

func denied(a *cloudwatch.Alarm, topic string, effect target.Denial, facts *trouble.Facts) trouble.Problem {
	kind, result := "alarm-denied", "Its notifications fail. Remove the Deny, or change the alarm."
	if effect != target.Denied {
		kind, result = "deny-not-applied", target.ExemptionText("alarm", facts.AccessEnforced, facts.StateVersion >= semantics.DenyVersion)
	}
	return trouble.Problem{
		Kind: kind, Severity: trouble.Warning, Subject: subjectOf(a.Key),
		Describe: func(site trouble.Site) (string, string) {
			return "The policy of the topic " + topic + " explicitly denies the alarm. " + result,
				trouble.CommandLine("holdfast", "topic", "show", "--account", a.Account, "--admin", site.Admin) + " " + trouble.Operand(topic)
		},
	}
}

func eventsDelayed(held cloudwatch.HeldEvents) trouble.Problem {
	return trouble.Problem{
		Kind: "alarm-events-delayed", Severity: trouble.Critical, Subject: subjectOf(held.Oldest), Since: held.Since,
		Describe: func(site trouble.Site) (string, string) {
			return fmt.Sprintf("The default bus is full, so it has yet to accept %s about the account's alarms, the oldest about this one. "+
					"Alarms still notify their topics, but cannot be edited. Consume the messages of the bus's full targets, "+
					"or free disk space and memory if the cluster is short of them.",
					plural(held.Count, "event")),
				trouble.CommandLine("holdfast", "bus", "list", "--account", held.Oldest.Account, "--admin", site.Admin)
		},
	}
}

func firing(a *cloudwatch.Alarm) trouble.Problem {
	return trouble.Problem{
		Kind: "alarm", Severity: trouble.Warning, Subject: subjectOf(a.Key), Since: a.StateUpdated,
		Describe: func(trouble.Site) (string, string) {
			return "The alarm is in the state ALARM. Its condition: " + conditionText(&a.Config) + ".", ""
		},
	}
}

func noSubscriber(a *cloudwatch.Alarm, topic string, exists bool) trouble.Problem {
	cause, verb := "does not exist. Create the topic and subscribe to it, or change the alarm.", "create"
	if exists {
		cause, verb = "has no confirmed subscription. Subscribe to the topic, or confirm a pending subscription.", "show"
	}
	return trouble.Problem{
		Kind: "alarm-no-subscriber", Severity: trouble.Warning, Subject: subjectOf(a.Key),
		Describe: func(site trouble.Site) (string, string) {
			return "The alarm's notifications reach nobody, because its topic " + topic + " " + cause,
				trouble.CommandLine("holdfast", "topic", verb, "--account", a.Account, "--admin", site.Admin) + " " + trouble.Operand(topic)
		},
	}
}

func unknownMetric(a *cloudwatch.Alarm, m metricdata.Metric) trouble.Problem {
	return trouble.Problem{
		Kind: "alarm-metric-unknown", Severity: trouble.Warning, Subject: subjectOf(a.Key),
		Describe: func(trouble.Site) (string, string) {
			return "The alarm will never get data, because Holdfast has no metric " + m.Name + " with its dimensions in the namespace " +
				m.Namespace + ". Compare Namespace, MetricName and Dimensions with the output of ListMetrics.", ""
		},
	}
}

func blind(a *cloudwatch.Alarm, queue string) trouble.Problem {
	return trouble.Problem{
		Kind: "blind-alarm", Severity: trouble.Advice, Subject: subjectOf(a.Key),
		Describe: func(trouble.Site) (string, string) {
			return "The alarm watches NumberOfMessagesSent of the dead-letter queue " + queue + ". As at AWS, that metric does not count " +
				"the messages that a redrive policy moves there. Watch ApproximateNumberOfMessagesVisible instead.", ""
		},
	}
}
