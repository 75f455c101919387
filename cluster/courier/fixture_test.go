package courier

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/delivery"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

const (
	commitTime = 2 * time.Millisecond
	timeout    = 15 * time.Second
	account    = "000000000000"
)

var (
	topic       = sns.TopicKey{Account: account, Name: "t"}
	deadLetters = sqs.QueueKey{Account: account, Name: "dead"}
)

// leader is a Courier and its state machine in virtual time, with one topic. Messages are
// numbered from 1, and their text is their number.
type leader struct {
	*Courier
	t         *testing.T
	machine   *raftfsm.Machine
	topic     sns.TopicKey // where subscribe and publish act
	leaseless atomic.Bool
	unsure    atomic.Bool // if set, proposals are applied but return an error
	reports   atomic.Int64
	hooks     sync.Map // maps an endpoint URL to its *hook
	published int
	stop      func()

	mu sync.Mutex // serializes the application of log entries
}

func withLeader(t *testing.T, test func(t *testing.T, l *leader)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		l := &leader{t: t, topic: topic, machine: raftfsm.New(wal.NewBodies(), nil).WithoutRecovery()}
		l.do(raftfsm.Form{ClusterID: "c", Settings: raftfsm.Settings{HandleKeys: []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}}})
		l.do(sns.CreateTopic{Topic: topic})
		l.do(sqs.CreateQueue{Queue: deadLetters})
		l.Courier = New(Config{
			Machine: l.machine, Now: now, Send: l.send, Propose: l.propose, Logger: slog.New(slog.DiscardHandler),
			MayCall: func() bool { return !l.leaseless.Load() },
		})
		l.start()
		defer func() { l.stop() }()
		test(t, l)
	})
}

func now() sns.Time { return sns.Time(time.Now().UnixMilli()) }

func (l *leader) start() {
	ctx, cancel := context.WithCancel(l.t.Context())
	var serving sync.WaitGroup
	serving.Go(func() { l.Serve(ctx) })
	l.stop = func() {
		cancel()
		serving.Wait()
	}
}

func (l *leader) propose(_ context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	time.Sleep(commitTime)
	l.reports.Add(1)
	outcome := l.do(c)
	if l.unsure.Load() {
		return raftfsm.Outcome{}, context.DeadlineExceeded
	}
	return outcome, nil
}

// do applies a command, and fails the test if the command is rejected.
func (l *leader) do(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	command, err := raftfsm.AppendCommand(nil, c, bodies)
	if err != nil {
		l.t.Error(err)
	}
	return l.apply(command)
}

// apply applies the commands as one log entry, and returns the outcome of the first command.
func (l *leader) apply(commands ...[]byte) raftfsm.Outcome {
	l.mu.Lock()
	defer l.mu.Unlock()
	entry := &raft.Log{Index: l.machine.AppliedIndex() + 1, Data: raftfsm.AppendEntryHeader(nil, raftfsm.StateVersion, now())}
	for _, c := range commands {
		entry.Data = raftfsm.AppendOperation(entry.Data, raftfsm.Origin{}, c)
	}
	outcomes := l.machine.Apply(entry).(*raftfsm.Applied).Outcomes
	for _, o := range outcomes {
		if o.Err != nil {
			l.t.Errorf("entry %d: %v", o.Index, o.Err)
		}
	}
	return outcomes[0]
}

func (l *leader) publish(n int) {
	for range n {
		l.published++
		m := sns.Message{TopicARN: sns.TopicARN("us-east-1", l.topic), Text: fmt.Append(nil, l.published)}
		binary.BigEndian.PutUint64(m.ID[8:], uint64(l.published))
		l.do(sns.PublishBatch{Topic: l.topic, Entries: []sns.PublishEntry{{MessageID: m.ID}}}, sns.AppendMessage(nil, &m))
	}
}

// dead returns the numbers of the messages in the dead-letter queue, in queue order.
func (l *leader) dead() (messages []int) {
	l.machine.View(func(v raftfsm.View) {
		page, _ := v.Queues().Peek(deadLetters, now(), sqs.AnyState, 0, 1<<20)
		for _, m := range page.Messages {
			messages = append(messages, int(m.Body))
		}
	})
	return messages
}

func (l *leader) census() (c sns.JobCensus) {
	l.machine.View(func(v raftfsm.View) { c = v.Topics().JobCensus()[0] })
	return c
}

// response describes how a hook responds to a request. Status 0 means that it never responds.
type response struct {
	status int
	after  time.Duration
}

var (
	accepts = response{200, 5 * time.Millisecond}
	fails   = response{500, 5 * time.Millisecond}
	hangs   = response{0, timeout}
)

// post records one notification that a hook received.
type post struct {
	message int
	id      string
	at      time.Time
	status  int
}

// hook is a fake endpoint that records the notifications it receives.
type hook struct {
	key sns.SubscriptionKey

	mu            sync.Mutex
	response      response
	posts         []post
	running, peak int
}

// subscribe creates and confirms an HTTP subscription with raw delivery and a dead-letter queue.
func (l *leader) subscribe(path string, a response, policy string) *hook {
	return l.subscribeTo(sns.HTTP, "http://127.0.0.1/"+path, a,
		sns.Attribute{Name: sns.RawMessageDelivery, Value: "true"}, sns.Attribute{Name: sns.DeliveryPolicy, Value: policy})
}

// subscribeTo creates and confirms a subscription with the given protocol and a dead-letter queue.
func (l *leader) subscribeTo(p sns.Protocol, endpoint string, a response, attributes ...sns.Attribute) *hook {
	h, id := &hook{key: sns.SubscriptionKey{Topic: l.topic}, response: a}, sha256.Sum256([]byte(endpoint))
	copy(h.key.ID[:], id[:])
	c := sns.Subscribe{Topic: l.topic, Subscription: h.key.ID, Protocol: p, Endpoint: endpoint, Attributes: append(attributes,
		sns.Attribute{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:` + l.topic.Account + `:dead"}`},
	)}
	copy(c.Token[:], id[:])
	l.hooks.Store(c.Endpoint, h)
	subscribe, _ := raftfsm.AppendCommand(nil, c, nil)
	confirm, _ := raftfsm.AppendCommand(nil, sns.ConfirmSubscription{Token: c.Token}, nil)
	if p == sns.Lambda {
		l.apply(subscribe)
	} else {
		l.apply(subscribe, confirm)
	}
	return h
}

func (l *leader) send(ctx context.Context, r delivery.Request) delivery.Result {
	found, _ := l.hooks.Load(r.Endpoint)
	h := found.(*hook)
	message, _ := strconv.Atoi(string(r.Body))
	h.mu.Lock()
	a := h.response
	h.posts = append(h.posts, post{message, r.MessageID, time.Now(), a.status})
	h.running++
	h.peak = max(h.peak, h.running)
	h.mu.Unlock()
	select {
	case <-time.After(a.after):
	case <-ctx.Done():
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.running--
	switch a.status / 100 {
	case 2:
		return delivery.Result{Class: delivery.Delivered, Status: a.status}
	case 4:
		return delivery.Result{Class: delivery.Permanent, Status: a.status}
	}
	return delivery.Result{Class: delivery.Retryable, Status: a.status}
}

func (h *hook) set(a response) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.response = a
}

func (h *hook) record() []post {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.posts)
}

// takePeak returns the highest number of concurrent requests since the previous call.
func (h *hook) takePeak() (peak int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	peak, h.peak = h.peak, h.running
	return peak
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}
