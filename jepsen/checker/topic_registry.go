package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"holdfast.internal/jepsen/history"
)

// topicSearchTime bounds the search for an order of the calls on one topic.
const topicSearchTime = 20 * time.Second

// topicState is the model of a topic with one queue that may subscribe.
type topicState struct {
	exists      bool
	displayName string
	subscribed  bool
	arn         string // of the subscription; "" until an answer has told it
}

// after returns the state after o has succeeded, and whether it can have, with its answer.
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

// told is after for an answer that names the subscription; arn is "" if it was lost.
func (s topicState) told(arn string) (topicState, bool) {
	if s.arn == "" {
		s.arn = arn
	}
	return s, s.exists && s.subscribed && (arn == "" || arn == s.arn)
}

// topicModel needs no choice for a call without an answer: that it never took effect is
// the same as that it came last.
var topicModel = porcupine.Model{
	Init: func() any { return topicState{} },
	Step: func(state, input, _ any) (bool, any) {
		s, o := state.(topicState), input.(*history.Operation)
		if o.Outcome == history.Fail {
			return !s.exists, s
		}
		if next, ok := s.after(o); ok {
			return true, next
		}
		return o.Outcome == history.Info, s
	},
}

// tellsOfTopic reports whether o may have changed its topic, or says how it was.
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

func checkTopicLists(r *run, v *verdict) {
	for _, calls := range r.topicLives() {
		if others := withoutTopicLists(calls); orderTopicCalls(others, history.Never) == porcupine.Ok {
			v.counters[TopicLists] += len(calls) - len(others)
			checkTopicLife(v, calls)
		}
	}
}

// topicLives returns the calls on each topic that is not one of Options.Topics.
func (r *run) topicLives() (lives [][]*history.Operation) {
	byName := map[string][]*history.Operation{}
	for i := range r.all {
		o := &r.all[i]
		if _, known := r.options.Topics[o.Topic]; o.Topic != "" && !known && tellsOfTopic(o) {
			byName[o.Topic] = append(byName[o.Topic], o)
		}
	}
	for _, name := range sortedKeys(byName) {
		lives = append(lives, byName[name])
	}
	return lives
}

func withoutTopicLists(calls []*history.Operation) []*history.Operation {
	return slices.DeleteFunc(slices.Clone(calls), func(o *history.Operation) bool { return o.Kind == history.ListTopics })
}

// checkTopicLife reports the first answer that no order of the calls explains.
func checkTopicLife(v *verdict, calls []*history.Operation) {
	switch orderTopicCalls(calls, history.Never) {
	case porcupine.Unknown:
		v.undecided = append(v.undecided, fmt.Sprintf("%s: no order of the calls on topic %s was found within %s", v.property, calls[0].Topic, topicSearchTime))
	case porcupine.Illegal:
		var first *history.Operation
		for _, o := range calls {
			if (first == nil || o.Return < first.Return) && orderTopicCalls(calls, o.Return) != porcupine.Ok {
				first = o
			}
		}
		before := slices.DeleteFunc(slices.Clone(calls), func(o *history.Operation) bool { return o.Call > first.Return })
		v.report(shownBy(first, before...), "%s at %s was answered %s about topic %s, which no order of the %d calls until then explains: the answer is stale, or a change was lost",
			first.Kind, span(first), describeTopicAnswer(first), first.Topic, len(before))
	}
}

// orderTopicCalls searches for an order of the calls, as they were known at a time.
func orderTopicCalls(calls []*history.Operation, at time.Duration) porcupine.CheckResult {
	var known []porcupine.Operation
	for _, o := range calls {
		if o.Call > at {
			continue
		}
		if o.Return > at {
			open := *o
			open.Outcome, open.Return, open.Value = history.Info, history.Never, ""
			o = &open
		}
		known = append(known, porcupine.Operation{Input: o, Call: int64(o.Call), Return: int64(o.Return)})
	}
	return porcupine.CheckOperationsTimeout(topicModel, known, topicSearchTime)
}

func describeTopicAnswer(o *history.Operation) string {
	switch {
	case o.Outcome == history.Fail:
		return o.Error
	case o.Kind == history.GetTopic, o.Kind == history.Subscribe:
		return fmt.Sprintf("%q", o.Value)
	case o.Kind == history.ListTopics, o.Kind == history.ListSubscriptions:
		return fmt.Sprintf("%q", o.Names)
	default:
		return "with success"
	}
}
