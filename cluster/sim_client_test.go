package cluster

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// simClient is one client (a "process") in a history. It calls Node as httpapi does, and records every request and
// response. Retrying is left to the simRole that drives it.
type simClient struct {
	load    *simLoad
	process int
	phase   string
	random  *rand.Rand
	bodies  int // number of message bodies generated so far

	timeout       time.Duration // response timeout, in addition to a long poll's wait time
	node          *Node         // preferred node, used while it is running; nil for any node
	losesResponse bool          // drop the response to the next request
}

const (
	simAccount = "000000000000"

	// The short client timeout is below the longest request timeout of a node, and the long one is above it.
	simShortTimeout = 5 * time.Second
	simLongTimeout  = 15 * time.Second
)

func simQueueKey(name string) sqs.QueueKey { return sqs.QueueKey{Account: simAccount, Name: name} }
func simTopicKey(name string) sns.TopicKey { return sns.TopicKey{Account: simAccount, Name: name} }

// simRequest makes one request to n and stores the results in entries, which has one element unless the request is a
// batch. An entry counts as successful unless the request returns an error or calls simFail on it.
type simRequest func(ctx context.Context, n *Node, entries []history.Operation) error

// record makes a request to a random running node, and adds it to the history.
func (c *simClient) record(request simRequest, entries ...history.Operation) []history.Operation {
	for i := range entries {
		if entries[i].Process, entries[i].Phase = c.process, c.phase; len(entries) > 1 {
			entries[i].Batch = len(entries)
		}
	}
	entries = c.call(request, c.load.recorder.Invoke(entries...))
	c.load.recorder.Complete(entries...)
	return entries
}

// call makes a request like record, but does not add it to the history.
func (c *simClient) call(request simRequest, entries []history.Operation) []history.Operation {
	// The checkers order operations by time, so both the request and the response must take nonzero time.
	c.travel()
	defer c.travel()
	lost := c.losesResponse
	c.losesResponse = false
	nodes := c.load.nodes()
	if len(nodes) == 0 {
		return simFailAll(entries, fmt.Errorf("%w: no node is running", ErrNoLeader))
	}
	n := oneOf(c.random, nodes...)
	if slices.Contains(nodes, c.node) {
		n = c.node
	}
	ctx, cancel := context.WithTimeout(context.WithValue(context.Background(), simAuditKey{}, c.load.audit), c.timeout+entries[0].Wait)
	defer cancel()
	for i := range entries {
		entries[i].Node, entries[i].Outcome, entries[i].Status = n.config.NodeName, history.OK, http.StatusOK
	}
	response := slices.Clone(entries)
	err := request(ctx, n, response)
	c.load.pause(n)
	if lost || ctx.Err() != nil || !slices.Contains(c.load.nodes(), n) {
		err = errors.New("no response")
	}
	if err != nil {
		return simFailAll(entries, err)
	}
	return response
}

// retry repeats a request until it succeeds, without recording it in the history, and returns the last result.
func (c *simClient) retry(request simRequest) (o history.Operation) {
	simRetry(func() bool {
		o = c.call(request, make([]history.Operation, 1))[0]
		return o.Outcome == history.OK
	})
	return o
}

// runAll retries each command until it succeeds.
func (c *simClient) runAll(commands ...raftfsm.Command) error {
	for _, command := range commands {
		if o := c.retry(simCommand(command)); o.Outcome != history.OK {
			return fmt.Errorf("%T: %s", command, o.Error)
		}
	}
	return nil
}

func (c *simClient) travel() { time.Sleep(time.Duration(100+c.random.IntN(900)) * time.Microsecond) }

// simFail sets the outcome, HTTP status and error code of o to what a client would see for err.
func simFail(o *history.Operation, err error) {
	o.Outcome, o.Status, o.Error = history.Info, http.StatusInternalServerError, err.Error()
	if e, ok := errors.AsType[*sqs.Error](err); ok {
		o.Outcome, o.Status, o.Error = history.Fail, http.StatusBadRequest, string(e.Code)
	} else if e, ok := errors.AsType[*sns.Error](err); ok {
		o.Outcome, o.Status, o.Error = history.Fail, http.StatusBadRequest, string(e.Code)
	} else if errors.Is(err, ErrNoLeader) || errors.Is(err, ErrOverloaded) {
		o.Outcome, o.Status = history.Fail, http.StatusServiceUnavailable
	}
}

func simFailAll(entries []history.Operation, err error) []history.Operation {
	for i := range entries {
		simFail(&entries[i], err)
	}
	return entries
}

// simDo runs a command, notes its log index in the entries, and returns its result.
func simDo[R any](ctx context.Context, n *Node, entries []history.Operation, c raftfsm.Command, bodies ...[]byte) (R, error) {
	outcome, err := simAuditOf(ctx).do(ctx, n, c, bodies...)
	for i := range entries {
		entries[i].Index = outcome.Index
	}
	result, _ := outcome.Result.(R)
	return result, cmp.Or(err, outcome.Err)
}

// simCommand returns a simRequest that runs a command and discards its result.
func simCommand(c raftfsm.Command, bodies ...[]byte) simRequest {
	return func(ctx context.Context, n *Node, entries []history.Operation) error {
		_, err := simDo[any](ctx, n, entries, c, bodies...)
		return err
	}
}

// newBody returns a body that no other request has. A few are large enough that a receive must
// fetch them separately.
func (c *simClient) newBody() string {
	size := 40
	if c.random.IntN(100) == 0 {
		size = smallContents + 1
	}
	c.bodies++
	return history.Body(history.Name{Run: c.load.name, Process: c.process, Counter: c.bodies}, size)
}

func (c *simClient) newMessageID() (id [16]byte) {
	binary.BigEndian.PutUint64(id[:], c.random.Uint64())
	binary.BigEndian.PutUint64(id[8:], c.random.Uint64())
	return id
}

func simUUID(id [16]byte) string { return sns.MessageID(id).String() }

// simSequence formats a sequence number as an SNS topic does. It returns "" for standard queues and topics.
func simSequence(name string, number uint64) history.Sequence {
	if !sqs.IsFIFO(name) {
		return ""
	}
	return history.Sequence(sns.SequenceText(number))
}

// simDraft holds the parameters of a message to send, except for its body.
type simDraft struct {
	group, dedupID string        // FIFO queues and topics only
	delay          time.Duration // queues only
	level          int           // "level" attribute for filter policies; topics only
}

// send sends one message per draft, each with a new body, and reports whether the send was acknowledged.
func (c *simClient) send(queue string, drafts ...simDraft) bool {
	command := sqs.SendMessageBatch{Queue: simQueueKey(queue)}
	var entries []history.Operation
	var contents [][]byte
	for _, d := range drafts {
		id, body := c.newMessageID(), c.newBody()
		content := sqs.Content{MessageID: id, GroupID: d.group, DeduplicationID: d.dedupID, Body: []byte(body), BodyMD5: md5.Sum([]byte(body))}
		contents = append(contents, sqs.AppendContent(nil, &content))
		command.Entries = append(command.Entries, sqs.SendEntry{MessageID: id, Size: len(body), Delay: d.delay, GroupID: d.group, DeduplicationID: d.dedupID})
		entries = append(entries, history.Operation{
			Kind: history.Send, Queue: queue, Body: body, MD5: fmt.Sprintf("%x", content.BodyMD5), Delay: d.delay, Group: d.group, DedupID: d.dedupID,
		})
	}
	return c.produce(entries, func(ctx context.Context, n *Node, entries []history.Operation) error {
		result, err := simDo[sqs.SendMessageBatchResult](ctx, n, entries, command, contents...)
		for i, sent := range result.Entries {
			if sent.Err != nil {
				simFail(&entries[i], sent.Err)
			} else {
				entries[i].MessageID, entries[i].Sequence = simUUID(sent.MessageID), simSequence(queue, sent.SequenceNumber)
			}
		}
		return err
	})
}

// publish is like send, but publishes the drafts to a topic.
func (c *simClient) publish(topic string, drafts ...simDraft) bool {
	command := sns.PublishBatch{Topic: simTopicKey(topic), Single: len(drafts) == 1}
	var entries []history.Operation
	var contents [][]byte
	for _, d := range drafts {
		id, body := c.newMessageID(), c.newBody()
		m := sns.Message{
			ID: id, TopicARN: simARN("sns", topic), Text: []byte(body), GroupID: d.group, DeduplicationID: d.dedupID,
			Attributes: []sns.MessageAttribute{{Name: "level", DataType: "Number", Value: fmt.Append(nil, d.level)}},
		}
		contents = append(contents, sns.AppendMessage(nil, &m))
		command.Entries = append(command.Entries, sns.PublishEntry{MessageID: id, Size: sns.Size(m.Text, m.Attributes), GroupID: d.group, DeduplicationID: d.dedupID})
		entries = append(entries, history.Operation{Kind: history.Publish, Topic: topic, Body: body, Level: d.level, Group: d.group, DedupID: d.dedupID})
	}
	return c.produce(entries, func(ctx context.Context, n *Node, entries []history.Operation) error {
		result, err := simDo[sns.PublishBatchResult](ctx, n, entries, command, contents...)
		for i, published := range result.Entries {
			entries[i].MessageID, entries[i].Sequence = published.MessageID.String(), simSequence(topic, published.SequenceNumber)
		}
		return err
	})
}

func (c *simClient) produce(entries []history.Operation, request simRequest) bool {
	entries = c.record(request, entries...)
	for _, o := range entries {
		c.load.identifiers.noteSequence(cmp.Or(o.Queue, o.Topic), o.Sequence, o.MessageID)
	}
	return entries[0].Outcome == history.OK
}

// receive performs the Receive or Collect operation that o describes, and keeps every receipt handle for later reuse.
func (c *simClient) receive(o history.Operation) history.Operation {
	command := sqs.ReceiveMessage{Queue: simQueueKey(o.Queue), MaxMessages: o.Max, VisibilityTimeout: o.Visibility, AttemptID: o.Attempt}
	var received Delivery
	o = c.record(func(ctx context.Context, n *Node, entries []history.Operation) (err error) {
		received, err = simAuditOf(ctx).poll(ctx, n, line.Poll{Command: command, Wait: o.Wait})
		entries[0].Index = received.Index
		for _, m := range received.Messages {
			entries[0].Messages = append(entries[0].Messages, simDelivery(o, m))
		}
		return err
	}, o)[0]
	for i, d := range o.Messages {
		c.load.identifiers.noteDelivery(c.load, o, d, received.Messages[i].Receipt)
		c.load.handles.add(simHandle{o.Queue, d.Handle})
	}
	return o
}

// simDelivery converts a received message for the history. Unreadable content yields an empty body, which the checkers
// report.
func simDelivery(o history.Operation, m Message) history.Delivery {
	content, _ := sqs.ParseContent(m.Content)
	d := history.Delivery{
		MessageID: simUUID(content.MessageID), Handle: m.Handle, Count: m.ReceiveCount,
		Body: string(content.Body), MD5: fmt.Sprintf("%x", content.BodyMD5), SentAt: int64(m.SentAt), FirstAt: int64(m.FirstReceivedAt),
		Group: content.GroupID, DedupID: content.DeduplicationID, Sequence: simSequence(o.Queue, m.SequenceNumber),
	}
	if sns.IsFIFO(o.Topic) {
		var envelope struct{ MessageID, Message, SequenceNumber string }
		_ = json.Unmarshal(content.Body, &envelope)
		d.PublishID, d.Body, d.Sequence = envelope.MessageID, envelope.Message, history.Sequence(envelope.SequenceNumber)
	}
	return d
}

func (c *simClient) delete(queue string, handles ...string) {
	c.useHandles(history.Operation{Kind: history.Delete, Queue: queue}, handles, func(receipts []sqs.Receipt) raftfsm.Command {
		return sqs.DeleteMessageBatch{Queue: simQueueKey(queue), Receipts: receipts}
	})
}

func (c *simClient) changeVisibility(queue string, timeout time.Duration, handles ...string) {
	c.useHandles(history.Operation{Kind: history.Change, Queue: queue, Visibility: timeout}, handles, func(receipts []sqs.Receipt) raftfsm.Command {
		command := sqs.ChangeMessageVisibilityBatch{Queue: simQueueKey(queue)}
		for _, r := range receipts {
			command.Entries = append(command.Entries, sqs.VisibilityEntry{Receipt: r, Timeout: timeout})
		}
		return command
	})
}

// useHandles performs operation o on each receipt handle, in batches of at most simLoad.batchSize.
func (c *simClient) useHandles(o history.Operation, handles []string, command func([]sqs.Receipt) raftfsm.Command) {
	request := func(ctx context.Context, n *Node, entries []history.Operation) error {
		if err := n.AwaitFormed(ctx); err != nil {
			return err
		}
		var receipts []sqs.Receipt
		for _, e := range entries {
			receipt, ok := n.ParseHandle(e.Handle)
			if !ok {
				return &sqs.Error{Code: sqs.ReceiptHandleIsInvalid}
			}
			receipts = append(receipts, receipt)
		}
		result, err := simDo[sqs.BatchResult](ctx, n, entries, command(receipts))
		for i, rejected := range result.Errors {
			if rejected != nil {
				simFail(&entries[i], rejected)
			}
		}
		return err
	}
	for batch := range slices.Chunk(handles, c.load.batchSize) {
		var entries []history.Operation
		for _, o.Handle = range batch {
			entries = append(entries, o)
		}
		c.record(request, entries...)
	}
}

func (c *simClient) count(queue string) history.Operation {
	return c.record(func(ctx context.Context, n *Node, entries []history.Operation) error {
		result, err := simDo[sqs.GetQueueAttributesResult](ctx, n, entries, sqs.GetQueueAttributes{Queue: simQueueKey(queue)})
		entries[0].Visible, entries[0].InFlight, entries[0].Delayed = result.Visible, result.InFlight, result.Delayed
		return err
	}, history.Operation{Kind: history.Count, Queue: queue})[0]
}

func simARN(service, name string) string {
	return "arn:aws:" + service + ":us-east-1:" + simAccount + ":" + name
}
