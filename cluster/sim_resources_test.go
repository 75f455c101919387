package cluster

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"fmt"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// simQueue is a queue that clients send to, or its dead-letter queue.
type simQueue struct {
	name string
	checker.Queue
}

// simQueues lists each dead-letter queue before its source. Every receive sets its own
// visibility timeout, and the deduplication window is the default.
var simQueues = []simQueue{
	{"standard", checker.Queue{}},
	{"ordered.fifo", checker.Queue{FIFO: true, DedupWindow: 5 * time.Minute}},
	{"dead", checker.Queue{}},
	{"failing", checker.Queue{MovesTo: "dead", MaxReceiveCount: 2}},
	{"dead.fifo", checker.Queue{FIFO: true, DedupWindow: 5 * time.Minute}},
	{"failing.fifo", checker.Queue{FIFO: true, DedupWindow: 5 * time.Minute, MovesTo: "dead.fifo", MaxReceiveCount: 2}},
}

var simTopics = map[string]checker.Topic{
	"fanout":      {},
	"events.fifo": {DedupWindow: 5 * time.Minute},
	"posts":       {Endpoints: true, Retries: 3, RetryDelay: time.Second},
}

// simSubscriber is a subscription together with a queue of the same name. The queue receives the messages or, for an
// HTTP subscription, the dead letters.
type simSubscriber struct {
	topic, name string
	fromLevel   int // lowest level that the filter policy accepts; 0 for no filter policy
}

var simSubscribers = []simSubscriber{
	{"fanout", "copies", 0}, {"fanout", "filtered", 5}, {"posts", "endpoint", 0}, {"events.fifo", "copies.fifo", 0},
}

const simEndpointURL = "http://127.0.0.1/"

// simSigningKey generates a 1,024-bit key, because a full-size key would take much of a run's CPU time.
func simSigningKey() (raftfsm.SigningKey, error) {
	private, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		return raftfsm.SigningKey{}, err
	}
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, &private.PublicKey, private)
	return raftfsm.SigningKey{Private: x509.MarshalPKCS1PrivateKey(private), Certificate: certificate}, err
}

// createResources creates the queues, topics and subscriptions, and returns the log index from
// which they all exist.
func (c *simClient) createResources() (index uint64, err error) {
	key, err := simSigningKey()
	if err != nil {
		return 0, err
	}
	commands := []raftfsm.Command{raftfsm.AddSigningKey{Key: key, First: true}}
	for _, q := range simQueues {
		commands = append(commands, q.create())
	}
	for i, s := range simSubscribers {
		commands = append(commands, s.create(byte(i+1))...)
	}
	for _, command := range commands {
		o := c.retry(simCommand(command))
		if o.Outcome != history.OK {
			return 0, fmt.Errorf("%T: %s", command, o.Error)
		}
		index = o.Index
	}
	return index, nil
}

// recordSubscriptions begins a history with the subscriptions that exist.
func (l *simLoad) recordSubscriptions() {
	for _, s := range simSubscribers {
		o := history.Operation{Kind: history.Subscribe, Topic: s.topic, Subscription: s.name, Filter: history.Filter{From: s.fromLevel, To: history.TopLevel}}
		o = l.recorder.Invoke(o)[0]
		o.Outcome = history.OK
		l.recorder.Complete(o)
	}
}

func (q simQueue) create() raftfsm.Command {
	c := sqs.CreateQueue{Queue: simQueueKey(q.name)}
	if q.FIFO {
		c.Attributes = append(c.Attributes, sqs.Attribute{Name: sqs.FifoQueue, Value: "true"})
	}
	if q.MovesTo != "" {
		policy := fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, simARN("sqs", q.MovesTo), q.MaxReceiveCount)
		c.Attributes = append(c.Attributes, sqs.Attribute{
			Name: sqs.RedrivePolicyAttribute, Value: policy,
			Redrive: &sqs.RedrivePolicy{Target: simQueueKey(q.MovesTo), MaxReceiveCount: q.MaxReceiveCount},
		})
	}
	return c
}

// create returns the commands that set up the subscription. Standard topics use raw delivery, to avoid signing each
// message. FIFO topics sign nothing, and show their sequence numbers only in the envelope.
func (s simSubscriber) create(number byte) []raftfsm.Command {
	topic, settings, fifo := simTopicKey(s.topic), simTopics[s.topic], sns.IsFIFO(s.topic)
	createTopic := sns.CreateTopic{Topic: topic}
	if fifo {
		createTopic.Attributes = []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}
	}
	commands := []raftfsm.Command{simQueue{s.name, checker.Queue{FIFO: fifo}}.create(), createTopic}
	c := sns.Subscribe{
		Topic: topic, Subscription: sns.SubscriptionID{number}, Token: sns.Token{number}, Owner: simAccount,
		Protocol: sns.SQS, Endpoint: simARN("sqs", s.name), Attributes: []sns.Attribute{{Name: sns.RawMessageDelivery, Value: fmt.Sprint(!fifo)}},
	}
	if s.fromLevel > 0 {
		c.Attributes = append(c.Attributes, sns.Attribute{Name: sns.FilterPolicyAttribute, Value: fmt.Sprintf(`{"level":[{"numeric":[">=",%d]}]}`, s.fromLevel)})
	}
	if !settings.Endpoints {
		return append(commands, c)
	}
	c.Protocol, c.Endpoint = sns.HTTP, simEndpointURL+s.name
	c.Attributes = append(c.Attributes,
		sns.Attribute{Name: sns.RedrivePolicy, Value: fmt.Sprintf(`{"deadLetterTargetArn":%q}`, simARN("sqs", s.name))},
		sns.Attribute{Name: sns.DeliveryPolicy, Value: fmt.Sprintf(
			`{"healthyRetryPolicy":{"numRetries":%d,"minDelayTarget":%d,"maxDelayTarget":%[2]d}}`, settings.Retries, settings.RetryDelay/time.Second)},
	)
	return append(commands, c, sns.ConfirmSubscription{Topic: topic, Token: c.Token})
}

// simCheckerOptions describes the resources to the checkers, for a history that ends in a drain.
func simCheckerOptions() checker.Options {
	options := checker.Options{Queues: map[string]checker.Queue{}, Topics: simTopics, Drained: true, Cluster: true}
	for _, q := range simQueues {
		options.Queues[q.name] = q.Queue
	}
	return options
}
