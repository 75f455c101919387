package resources

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchapi"
)

// watchable maps the alarm keys "queue" and "topic" to the namespace and dimension of that resource's metrics.
var watchable = map[string]struct{ namespace, dimension string }{
	"queue": {"AWS/SQS", "QueueName"},
	"topic": {"AWS/SNS", "TopicName"},
}

func (p *parser) parseAlarm(declaration entry) {
	al := &alarm{name: declaration.key, resource: newResource("alarm "+declaration.key, declaration)}
	p.file.alarms = append(p.file.alarms, al)
	before := len(p.problems)
	members := p.entries(declaration.value, al.label, "{queue: orders, MetricName: ApproximateAgeOfOldestMessage}")
	own := p.decodeMembers(members, al.label, &al.settings, "queue", "topic", "tags")
	al.tags = p.parseRequestTags(own, al.label, cloudwatch.MaxTags)
	for _, e := range members {
		if _, ok := watchable[e.key]; ok {
			p.parseWatched(e, al)
		} else if strings.HasSuffix(e.key, "Actions") && len(p.problems) == before {
			for _, item := range e.value.Content {
				if action := yamlfile.Resolve(item).Value; isTopicName(action) {
					p.requireDeclared("topic", action, item.Line, al.label)
				}
			}
		}
	}
	if len(p.problems) == before {
		request := al.request(func(topic string) string { return anyScope.Topic(arns.Key{Account: anyAccount, Name: topic}) })
		p.checkRequest(&al.resource, members, request, cloudwatchapi.CheckAlarm)
	}
}

// parseWatched reads an alarm's "queue" or "topic" key, which is shorthand for a dimension and a default namespace.
func (p *parser) parseWatched(e entry, al *alarm) {
	s := &al.settings
	name, ok := p.text(e, al.label)
	switch {
	case !ok:
	case len(s.Dimensions) > 0 || len(s.Metrics) > 0:
		p.failf(e.line, "%s: use only one of queue, topic, Dimensions and Metrics", al.label)
	default:
		p.requireDeclared(e.key, name, e.line, al.label)
	}
	s.Namespace, s.Dimensions = cmp.Or(s.Namespace, watchable[e.key].namespace), []dimension{{watchable[e.key].dimension, name}}
}
