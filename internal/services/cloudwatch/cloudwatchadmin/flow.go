package cloudwatchadmin

import (
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// addFlow adds the alarms that notify a topic.
func (s *service) addFlow(b *flow.Builder, _ *trouble.Facts) {
	for _, a := range s.alarms() {
		alarm, actions := subjectOf(a.Key), actionsOf(a)
		if len(actions) > 0 {
			b.AddBox(flow.Box{Subject: alarm, Note: string(a.Status.Value)})
		}
		for _, action := range actions {
			b.AddArrow(flow.Arrow{From: alarm, To: trouble.Subject{Type: trouble.TopicSubject, Account: a.Account, Name: action.Topic}, Off: !a.ActionsEnabled})
		}
	}
}
