package workload

import (
	"context"
	"encoding/json"
	"fmt"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// busLoad puts events on a bus that has a rule for each subscriber.
type busLoad struct{ topicLoad }

func newBusLoad(env *Env) Load {
	l := &busLoad{newTopicLoad(env, "bus", checker.Topic{})}
	l.addSubscriber("bus-low", history.Filter{To: 2}, 0.12)
	l.addSubscriber("bus-middle", history.Filter{From: 1, To: 3}, 0.12)
	l.addSubscriber("bus-high", history.Filter{From: 2, To: 4}, 0.12)
	l.addRole(2, 0.5, l.put)
	l.require(20, checker.EventsInQueues)
	l.require(10, checker.EventsNotMatched)
	return l
}

func (l *busLoad) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	minima, err := l.createQueues(ctx)
	if err != nil {
		return nil, err
	}
	options.Buses = map[string]checker.Topic{l.name: l.settings}
	c := l.env.NewClient()
	err = untilResponse(ctx, func() error {
		a := c.callJSON(ctx, eventsAPI, "CreateEventBus", map[string]string{"Name": l.name}, nil)
		if a.code == "ResourceAlreadyExistsException" { // an earlier response was lost
			return nil
		}
		return a.err("CreateEventBus")
	})
	if err != nil {
		return nil, fmt.Errorf("create bus %s: %w", l.name, err)
	}
	for _, s := range l.subscribers {
		s.topic = l.name
		if err := untilResponse(ctx, func() error { return c.putRule(ctx, s).err("PutRule and PutTargets") }); err != nil {
			return nil, fmt.Errorf("create rule %s: %w", s.name, err)
		}
	}
	return minima, nil
}

// putRule creates a rule with the subscriber's filter, and its queue as the target.
func (c *Client) putRule(ctx context.Context, s *subscriber) response {
	return c.onTopic(s.topic, history.Operation{Kind: history.Subscribe, Subscription: s.name, Filter: s.filter}, func(*history.Operation) response {
		rule := map[string]string{"EventBusName": s.topic, "Name": s.name, "EventPattern": `{"detail":` + filterPolicy(s.filter) + `}`}
		if a := c.callJSON(ctx, eventsAPI, "PutRule", rule, nil); a.outcome != history.OK {
			return a
		}
		target := map[string]string{"Id": "queue", "Arn": s.queue.arn, "RoleArn": targetRole}
		return c.callJSON(ctx, eventsAPI, "PutTargets", map[string]any{"EventBusName": s.topic, "Rule": s.name, "Targets": []any{target}}, nil)
	})
}

// put makes one PutEvents request. Its events match none, one or two of the rules.
func (l *busLoad) put(ctx context.Context, a *actor) {
	drafts := a.drafts()
	var entries []map[string]string
	for i := range drafts {
		o := &drafts[i]
		o.Kind, o.Topic, o.Level = history.PutEvent, l.name, a.random.IntN(5)
		detail, _ := json.Marshal(map[string]any{"body": o.Body, levelAttribute: o.Level}) // cannot fail
		entries = append(entries, map[string]string{"EventBusName": l.name, "Source": "jepsen", "DetailType": "test", "Detail": string(detail)})
	}
	a.client.record(drafts, func(operations []history.Operation) {
		var out struct {
			Entries []struct{ EventID, ErrorCode string }
		}
		response := a.client.callJSON(ctx, eventsAPI, "PutEvents", map[string]any{"Entries": entries}, &out)
		for i := range operations {
			entry := response
			switch {
			case response.outcome != history.OK:
			case len(out.Entries) != len(operations):
				entry.outcome, entry.code = history.Info, "wrong number of result entries"
			case out.Entries[i].ErrorCode == "InternalFailure":
				entry.outcome, entry.code = history.Info, out.Entries[i].ErrorCode
			case out.Entries[i].ErrorCode != "":
				entry.outcome, entry.code = history.Fail, out.Entries[i].ErrorCode
			default:
				operations[i].MessageID = out.Entries[i].EventID
			}
			entry.put(&operations[i])
		}
	})
}

// Remove deletes the queues but not the bus, which is harmless because this workload runs only on the harness's nodes.
func (l *busLoad) Remove(ctx context.Context) error { return l.queueLoad.Remove(ctx) }
