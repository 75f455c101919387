package bench

import (
	"context"
	"errors"
	"fmt"
)

// These NewLoad phases publish a batch of ten to a topic, and then receive and delete a batch from its queue.
const (
	phaseTopicCycle    = "topic-cycle"
	phaseRawTopicCycle = "raw-topic-cycle"
)

// rawDelivery is the Subscribe parameter that turns the envelope off.
const rawDelivery = "&Attributes.entry.1.key=RawMessageDelivery&Attributes.entry.1.value=true"

// envelopeFields finds the published message, in place of the body, in a JSON response that contains envelopes.
var envelopeFields = func() fields {
	f := jsonFields
	f.body = []byte(`\"Message\" : \`)
	return f
}()

// NewFanout is like NewPipeline, but its producers call PublishBatch on a topic to which o.Queues queues are
// subscribed, with raw delivery or with the default envelope. Each queue has the given number of consumers: consumer i
// reads queue i modulo o.Queues.
func NewFanout(ctx context.Context, o Options, consumers int, raw bool) (Pipeline, error) {
	t, cleanup, err := o.topicTarget(ctx, raw)
	if err != nil {
		return Pipeline{}, err
	}
	publishers := newTopicWorkers(t, o, raw)
	o.Connections = consumers * o.Queues
	pollers := newTopicWorkers(t, o, raw)
	return newPipeline(publishers, pollers, cleanup), nil
}

func newTopicLoad(ctx context.Context, o Options, raw bool) (Load, error) {
	o.Queues = 1
	t, cleanup, err := o.topicTarget(ctx, raw)
	if err != nil {
		return Load{}, err
	}
	workers := newTopicWorkers(t, o, raw)
	load := Load{Close: func() { closeAll(workers); cleanup() }}
	for _, w := range workers {
		load.Steps = append(load.Steps, w.batchCycleOnce)
	}
	return load, nil
}

// topicTarget fills in the defaults of o, and creates a topic and its queues. cleanup deletes them.
func (o *Options) topicTarget(ctx context.Context, raw bool) (t *target, cleanup func(), err error) {
	o.Batch = maxBatch
	if *o, err = o.withDefaults(); err != nil {
		return nil, nil, err
	}
	if len(o.Endpoints) == 0 || o.Floor || o.Protocol != JSON || o.Groups > 0 {
		return nil, nil, errors.New("a load on a topic needs an endpoint, and supports only the JSON protocol, standard queues and no floor")
	}
	t, deleteQueues, err := o.loadTarget(ctx, phasePublish)
	if err != nil {
		return nil, nil, err
	}
	var attributes string
	if raw {
		attributes = rawDelivery
	}
	deleteTopic, err := t.createTopic(ctx, attributes)
	if err != nil {
		deleteQueues()
		return nil, nil, err
	}
	return t, func() { deleteTopic(); deleteQueues() }, nil
}

// newTopicWorkers returns workers that send their batches to the topic instead of a queue.
func newTopicWorkers(t *target, o Options, raw bool) []*worker {
	workers := newWorkers(t, phasePublish, o)
	for i, w := range workers {
		r := newRequest(t.endpoints[i%len(t.endpoints)].Host, Query, callPublish)
		r.text("Action=PublishBatch" + snsVersion + "&TopicArn=" + t.topic)
		for n := 1; n <= maxBatch; n++ {
			r.text(fmt.Sprintf("&PublishBatchRequestEntries.member.%[1]d.Id=%[1]d&PublishBatchRequestEntries.member.%[1]d.Message=", n)).message(o.Body)
		}
		r.finish()
		w.requests[callSendBatch] = r
		if !raw {
			w.fields = &envelopeFields
		}
	}
	return workers
}

// batchCycleOnce sends a batch, polls until it receives a batch, and deletes the received messages.
func (w *worker) batchCycleOnce(ctx context.Context) (n int, err error) {
	err = w.produce(ctx, w.stamps)
	for n == 0 && err == nil && ctx.Err() == nil {
		n, err = w.consume(ctx, func(uint64) {})
	}
	return n, err
}
