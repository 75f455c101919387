package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// topicState models a topic to which at most one queue subscribes.
type topicState struct {
	exists      bool
	displayName string
	subscribed  bool
	arn         string // ARN of the subscription; "" until a response has revealed it
}

// after returns the state after o has succeeded, and reports whether o's response is possible in state s.
func (s topicState) after(o *history.Operation) (topicState, bool) {
	switch o.Kind {
	case history.CreateTopic:
		s.exists = true
	case history.DeleteTopic:
		return topicState{}, true
	case history.SetTopic:
		s.displayName = o.Body
	case history.GetTopic:
		return s, s.exists && s.displayName == o.Value
	case history.ListTopics:
		return s, s.exists == slices.Contains(o.Names, o.Topic)
	case history.Subscribe:
		s.subscribed = true
		return s.told(o.Value)
	case history.Unsubscribe:
		if s.arn == o.Handle {
			s.subscribed, s.arn = false, ""
		}
		return s, true
	case history.ListSubscriptions:
		if len(o.Names) == 1 {
			return s.told(o.Names[0])
		}
		return s, s.exists && !s.subscribed && len(o.Names) == 0
	}
	return s, s.exists
}

// told is the part of topicState.after that checks a response containing the subscription's ARN. arn is "" if the
// response was lost.
func (s topicState) told(arn string) (topicState, bool) {
	if s.arn == "" {
		s.arn = arn
	}
	return s, s.exists && s.subscribed && (arn == "" || arn == s.arn)
}

// topicCall is an operation on a topic, with its effect on the model.
type topicCall = transition[topicState]

func newTopicCall(o *history.Operation) topicCall {
	return topicCall{o, func(s topicState) (topicState, bool) {
		if o.Outcome == history.Fail {
			return s, !s.exists
		}
		if next, fits := s.after(o); fits {
			return next, true
		}
		return s, false
	}}
}

// tellsOfTopic reports whether o may have changed its topic or reveals the topic's state.
func tellsOfTopic(o *history.Operation) bool {
	switch o.Outcome {
	case history.Fail:
		return o.Error == "NotFound" && o.Kind != history.Unsubscribe
	case history.Info:
		return o.Kind != history.GetTopic && o.Kind != history.ListTopics && o.Kind != history.ListSubscriptions
	default:
		return true
	}
}

func checkTopicRegistry(r *run, v *verdict) {
	for _, calls := range r.topicLives() {
		calls = withoutTopicLists(calls)
		v.counters[TopicCalls] += len(calls)
		checkTopicLife(v, calls)
	}
}

// checkTopicLists checks the ListTopics responses. It skips topics whose other operations are already inconsistent.
func checkTopicLists(r *run, v *verdict) {
	for _, calls := range r.topicLives() {
		if others := withoutTopicLists(calls); firstImpossible(&verdict{}, "", others) == nil {
			v.counters[TopicLists] += len(calls) - len(others)
			checkTopicLife(v, calls)
		}
	}
}

// topicLives returns the operations grouped by topic, for the topics that are not in Options.Topics.
func (r *run) topicLives() (lives [][]topicCall) {
	byName := map[string][]topicCall{}
	for i := range r.all {
		o := &r.all[i]
		_, isBus := r.options.Buses[o.Topic]
		if _, known := r.options.Topics[o.Topic]; o.Topic != "" && !known && !isBus && tellsOfTopic(o) {
			byName[o.Topic] = append(byName[o.Topic], newTopicCall(o))
		}
	}
	for _, name := range sortedKeys(byName) {
		lives = append(lives, byName[name])
	}
	return lives
}

func withoutTopicLists(calls []topicCall) []topicCall {
	return slices.DeleteFunc(slices.Clone(calls), func(c topicCall) bool { return c.Kind == history.ListTopics })
}

// checkTopicLife reports the first response that no ordering of the calls can explain.
func checkTopicLife(v *verdict, calls []topicCall) {
	if len(calls) == 0 {
		return
	}
	if o := firstImpossible(v, "topic "+calls[0].Topic, calls); o != nil {
		v.report(shownBy(o, leadingTo(o, calls)...), "%s of topic %s returned %s %s, which no order of the preceding operations explains: the response is stale, or a write was lost",
			o.Kind, o.Topic, describeTopicResponse(o), when(o))
	}
}

func describeTopicResponse(o *history.Operation) string {
	switch {
	case o.Outcome == history.Fail:
		return o.Error
	case o.Kind == history.GetTopic, o.Kind == history.Subscribe:
		return fmt.Sprintf("%q", o.Value)
	case o.Kind == history.ListTopics, o.Kind == history.ListSubscriptions:
		return fmt.Sprintf("%q", o.Names)
	default:
		return "success"
	}
}
