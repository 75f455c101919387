package raftfsm

import (
	"iter"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

// The kind numbers of the commands that Machine.FanOut recognizes.
const (
	kindPublishBatch  = 30
	kindReplayStep    = 80
	kindPublishEvents = 81
)

// SNS is the built-in topic service, for NewRegistry.
var SNS = &fsm.Service{
	Name: "sns",
	Commands: []fsm.Kind{
		fsm.KindOf(kindPublishBatch, "PublishBatch", publishBatchFields),
		fsm.KindOf(31, "CreateTopic", createTopicFields),
		fsm.KindOf(32, "DeleteTopic", deleteTopicFields),
		fsm.KindOf(33, "ListTopics", listTopicsFields),
		fsm.KindOf(34, "GetTopicAttributes", getTopicAttributesFields),
		fsm.KindOf(35, "SetTopicAttributes", setTopicAttributesFields),
		fsm.KindOf(36, "ReplaceTopicPolicy", replaceTopicPolicyFields),
		fsm.KindOf(37, "TagResource", tagResourceFields),
		fsm.KindOf(38, "UntagResource", untagResourceFields),
		fsm.KindOf(39, "ListTagsForResource", listTagsForResourceFields),
		fsm.KindOf(40, "PutDataProtectionPolicy", putDataProtectionPolicyFields),
		fsm.KindOf(41, "GetDataProtectionPolicy", getDataProtectionPolicyFields),
		fsm.KindOf(42, "Subscribe", subscribeFields),
		fsm.KindOf(43, "ConfirmSubscription", confirmSubscriptionFields),
		fsm.KindOf(44, "Unsubscribe", unsubscribeFields),
		fsm.KindOf(45, "ListSubscriptions", listSubscriptionsFields),
		fsm.KindOf(46, "ListSubscriptionsByTopic", listSubscriptionsByTopicFields),
		fsm.KindOf(47, "GetSubscriptionAttributes", getSubscriptionAttributesFields),
		fsm.KindOf(48, "SetSubscriptionAttributes", setSubscriptionAttributesFields),
		fsm.KindOf(49, "SetSMSAttributes", setSMSAttributesFields),
		fsm.KindOf(50, "GetSMSAttributes", getSMSAttributesFields),
		fsm.KindOf(61, "ReportAttempts", reportAttemptsFields).Since(2),
		fsm.KindOf(62, "UnsubscribeByLink", unsubscribeByLinkFields).Since(2),
		fsm.KindOf(63, "RetryJob", retryJobFields).Since(2),
		fsm.KindOf(64, "RetryJobs", retryJobsFields).Since(2),
		fsm.KindOf(65, "DropJob", dropJobFields).Since(2),
		fsm.KindOf(66, "PauseSubscription", pauseSubscriptionFields).Since(2),
		fsm.KindOf(67, "StartRedrive", startRedriveFields).Since(2),
		fsm.KindOf(68, "StopRedrive", stopRedriveFields).Since(2),
		fsm.KindOf(kindReplayStep, "ReplayStep", replayStepFields).Since(2),
		fsm.KindOf(kindPublishEvents, "PublishEvents", publishEventsFields).Since(5),
		fsm.KindOf(82, "DeliverToTargets", deliverToTargetsFields).Since(5),
		fsm.KindOf(83, "PutTarget", putTargetFields).Since(5),
		fsm.KindOf(84, "RemoveTarget", removeTargetFields).Since(5),
		fsm.KindOf(85, "DeleteInternalTopic", deleteInternalTopicFields).Since(5),
		fsm.KindOf(86, "RedriveStep", redriveStepFields).Since(5),
		fsm.KindOf(69, "StartTargetRedrive", startTargetRedriveFields).Since(6),
		fsm.KindOf(87, "EndInvocation", endInvocationFields).Since(binding.Version),
	},
	Results: []fsm.Kind{
		fsm.KindOf(20, "PublishBatchResult", publishBatchResultFields),
		fsm.KindOf(21, "TopicDone", topicDoneFields),
		fsm.KindOf(22, "ListTopicsResult", listTopicsResultFields),
		fsm.KindOf(23, "GetTopicAttributesResult", getTopicAttributesResultFields),
		fsm.KindOf(24, "ReplaceTopicPolicyResult", replaceTopicPolicyResultFields),
		fsm.KindOf(25, "ListTagsForResourceResult", listTagsForResourceResultFields),
		fsm.KindOf(26, "GetDataProtectionPolicyResult", getDataProtectionPolicyResultFields),
		fsm.KindOf(27, "SubscribeResult", subscribeResultFields),
		fsm.KindOf(28, "ConfirmSubscriptionResult", confirmSubscriptionResultFields),
		fsm.KindOf(29, "ListSubscriptionsResult", listSubscriptionsResultFields),
		fsm.KindOf(30, "GetSubscriptionAttributesResult", getSubscriptionAttributesResultFields),
		fsm.KindOf(31, "GetSMSAttributesResult", getSMSAttributesResultFields),
		fsm.KindOf(32, "ReportAttemptsResult", reportAttemptsResultFields).Since(2),
		fsm.KindOf(33, "RetryJobsResult", retryJobsResultFields).Since(2),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(252, "TopicError", topicErrorFields)},
	ResourceTypes: map[fsm.ResourceType]uint32{fsm.Topic: 1},
	PanicError:    &sns.Error{Code: sns.InternalError, Reason: sns.ReasonPanicked},
	Describe:      describeTopicCommand,
	New:           func() fsm.State { return topicState{sns.New()} },
	Restore: func(section []byte, version uint32) (fsm.State, error) {
		s, err := sns.Thaw(section, version)
		return topicState{s}, err
	},
}

func describeTopicCommand(c any) fsm.CommandInfo {
	info := fsm.CommandInfo{Resource: topicID(c.(sns.Command).Target())}
	switch c := c.(type) {
	case sns.PublishBatch:
		info.Grows, info.Bodies, info.Defers = true, len(c.Entries), c.Topic.Account
	case sns.PublishEvents: // authorized against its event bus, which another service owns
		info = fsm.CommandInfo{Grows: true, Bodies: len(c.Events), Defers: c.Topic.Account}
	case sns.DeliverToTargets:
		info.Grows, info.Bodies = true, len(c.Entries)
	case sns.RedriveStep:
		info.Grows, info.Bodies = true, len(c.Records)
	case sns.EndInvocation:
		info.Grows, info.Accepted, info.Bodies = len(c.Messages) > 0, true, len(c.Messages)
	case sns.ReplayStep:
		info.Grows = true
	case sns.Subscribe, sns.TagResource, sns.PutTarget:
		info.Grows, info.Defines = true, info.Resource.Account
	case sns.SetSubscriptionAttributes:
		if c.Attribute.Name == sns.FilterPolicyAttribute && len(c.Attribute.Value) > len("{}") {
			info.Defines = info.Resource.Account
		}
	case sns.SetTopicAttributes, sns.ReplaceTopicPolicy:
		if newPolicy(c) != "" {
			info.Defines = info.Resource.Account
		}
	case sns.CreateTopic:
		info.Creates = true
	case sns.Read:
		info.Read = true
	}
	return info
}

func topicID(k sns.TopicKey) fsm.ResourceID {
	return fsm.ResourceID{Type: fsm.Topic, Account: k.Account, Name: k.Name}
}

// topicState adapts sns.State to fsm.State. A publish stores its record and delivers its copies to queues during apply,
// through an outlet. If it then panics, those effects are not undone.
type topicState struct{ *sns.State }

func (s topicState) Apply(e fsm.Entry, command any, bodies [][]byte) (any, error) {
	m, c := machineOf(e), command.(sns.Command)
	switch command := command.(type) {
	case sns.PublishBatch:
		for i := range command.Entries {
			command.Entries[i].Content = bodies[i]
		}
	case sns.PublishEvents:
		for i := range command.Events {
			command.Events[i].JSON = bodies[i]
		}
	case sns.DeliverToTargets:
		for i := range command.Entries {
			command.Entries[i].Body = bodies[i]
		}
	case sns.RedriveStep:
		for i := range command.Records {
			command.Records[i].Data = bodies[i]
		}
	case sns.EndInvocation:
		for i := range command.Messages {
			command.Messages[i].Content = bodies[i]
		}
	case sns.DeleteTopic, sns.CreateTopic, sns.SetTopicAttributes, sns.ReplaceTopicPolicy, sns.TagResource, sns.UntagResource:
		e.Invalidate(topicID(c.Target()))
	}
	result, events, err := s.State.Apply(m.topicMomentFor(e.Index(), c), c)
	m.addTopicEvents(events)
	return resultOrError(result, err)
}

func (s topicState) afterApply(m *Machine, o *Outcome, c Command, _ [][]byte) {
	m.receivers.follow(s.State, c.(sns.Command), o.Result)
}

func (s topicState) Read(now sns.Time, c any) (any, error) {
	if q, ok := c.(sns.Read); ok {
		return resultOrError(s.State.Read(now, q))
	}
	if result, err, missing := s.Missing(c.(sns.Command)); missing {
		return resultOrError(result, err)
	}
	return nil, ErrNeedsLog
}

func (s topicState) Tick(e fsm.Entry) {
	m := machineOf(e)
	at := m.topicMoment(e.Index())
	at.Backpressure = m.throttled
	m.addTopicEvents(s.State.Tick(at))
}

// Recover takes the topic that panicked out of service, and counts the pending deliveries dropped with it.
func (s topicState) Recover(e fsm.Entry, c any, _ [][]byte) fsm.ResourceID {
	topic, _ := s.Working()
	if c != nil {
		topic = s.Concerned(c.(sns.Command))
	}
	m := machineOf(e)
	m.addTopicEvents(s.State.Recover(m.topicMoment(e.Index()), topic))
	return topicID(topic)
}

func (s topicState) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	k := sns.TopicKey{Account: id.Account, Name: id.Name}
	text, exists := s.Policy(k)
	return fsm.Resource{
		Exists: exists, ARN: scope.Topic(k), Tags: policy.Tags(s.Tags(k)),
		Policy: text, LegacyPolicy: s.HasLegacyPolicy(k), PolicyPredatesDeny: s.PolicyPredatesDeny(k),
	}
}

func (s topicState) Snapshot() fsm.Snapshot { return topicSnapshot{s.Freeze()} }

type topicSnapshot struct{ *sns.Frozen }

func (s topicSnapshot) Bodies() iter.Seq2[uint64, uint64] {
	return unionOf(append(s.ArchivedBodies(), s.Frozen.Bodies()))
}
