package cloudwatchadmin

import (
	"cmp"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// addFlow adds the alarms that notify a topic or watch a resource.
func (s *service) addFlow(b *flow.Builder, _ *trouble.Facts) {
	for _, a := range s.alarms() {
		alarm, actions, watches := subjectOf(a.Key), actionsOf(a), false
		for _, m := range metricsOf(a) {
			if resource, ok := emitterOf(b, a.Account, m); ok {
				b.AddWatch(resource, alarm)
				watches = true
			}
		}
		if watches || len(actions) > 0 {
			b.AddBox(flow.Box{Subject: alarm, Note: string(a.Status.Value)})
		}
		for _, action := range actions {
			b.AddArrow(flow.Arrow{From: alarm, To: trouble.Subject{Type: trouble.TopicSubject, Account: a.Account, Name: action.Topic}, Off: !a.ActionsEnabled})
		}
	}
}

// emitterOf returns the resource that a metric describes. A custom metric describes none, whatever its dimensions.
func emitterOf(b *flow.Builder, account string, m metricdata.Metric) (resource trouble.Subject, ok bool) {
	bus := ""
	for _, d := range m.Dimensions {
		switch d.Name {
		case "QueueName":
			resource = trouble.Subject{Type: trouble.QueueSubject, Account: account, Name: d.Value}
		case "TopicName":
			resource = trouble.Subject{Type: trouble.TopicSubject, Account: account, Name: d.Value}
		case "RuleName":
			resource = trouble.Subject{Type: trouble.RuleSubject, Account: account, Name: d.Value}
		case "FunctionName":
			resource = b.FunctionOf(account, d.Value)
		case "EventBusName":
			bus = d.Value
		}
	}
	if resource.Type == trouble.RuleSubject {
		resource.Name = cmp.Or(bus, "default") + "/" + resource.Name
	}
	return resource, resource.Type != "" && cloudwatch.IsReserved(m.Namespace)
}
