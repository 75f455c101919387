package importer

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"

	"holdfast.internal/export"
	core "holdfast.internal/sqs"
)

// stopGrace is how long a canceled import waits for the response to its last batch, which the next run would otherwise
// send again.
const stopGrace = 10 * time.Second

// batch collects consecutive messages of one queue for a SendMessageBatch request.
type batch struct {
	queue    *queue
	messages []message
	size     int
}

// message is an exported message with its line number in the file.
type message struct {
	*export.Message
	line   int
	beyond bool // the API would normally reject the message; see isBeyondAPI
}

func (im *importer) sendMessages(ctx context.Context, file io.Reader) error {
	im.countEarlier()
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(stopGrace, cancel) })
	defer stop()
	var b batch
	read := 0
	err := eachRecord(ctx, file, im.Partial, func(record export.Record, line int) error {
		m, ok := record.(*export.Message)
		if !ok {
			return nil
		}
		q := im.plan.queueByName[queueName(m.Account, m.Queue)]
		if q == nil { // the queue's account is excluded by Config.OnlyAccount
			return nil
		}
		im.Progress("messages sent", read-len(b.messages), im.plan.messages)
		read++
		if q.read++; q.read <= im.journal.get(q.name).Done {
			return nil
		}
		size := messageSize(m)
		beyond := isBeyondAPI(m, size, q)
		if q != b.queue || beyond != b.messages[0].beyond || len(b.messages) == core.MaxBatchEntries || b.size+size > core.MaxMessageSize {
			if err := im.send(sending, b.queue, b.messages); err != nil {
				return err
			}
			b = batch{queue: q}
		}
		b.messages, b.size = append(b.messages, message{m, line, beyond}), b.size+size
		return nil
	})
	if err != nil {
		return err
	}
	return im.send(sending, b.queue, b.messages)
}

func (im *importer) countEarlier() {
	for _, q := range im.plan.queues {
		noted := im.journal.get(q.name)
		im.result.Earlier += noted.Done - noted.Refused
		im.result.Refused += noted.Refused
		if noted.Refused > 0 {
			im.Tell(fmt.Sprintf("messages for %s that were rejected in an earlier run: %d", q.name, noted.Refused))
		}
	}
}

// send sends the next batch of a queue's messages and records the progress in the journal.
func (im *importer) send(ctx context.Context, q *queue, messages []message) error {
	if len(messages) == 0 {
		return nil
	}
	noted := im.journal.get(q.name)
	in := &sqs.SendMessageBatchInput{QueueUrl: q.url}
	for i, m := range messages {
		in.Entries = append(in.Entries, newEntry(m.Message, noted.Nonce+"-"+strconv.Itoa(noted.Done+i), im.Now()))
	}
	var options []func(*sqs.Options)
	if messages[0].beyond {
		options = append(options, sqs.WithAPIOptions(markImport))
	}
	out, err := im.target.as(q.Account).sqs.SendMessageBatch(ctx, in, options...)
	if isRefusal(err) && len(messages) > 1 { // a single message may be at fault, so retry them one by one
		for i := range messages {
			if err := im.send(ctx, q, messages[i:i+1]); err != nil {
				return err
			}
		}
		return nil
	}
	refused := 0
	for i, m := range messages {
		outcome := err
		if err == nil {
			outcome = entryError(out, *in.Entries[i].Id)
		}
		if err := im.tolerate(m.line, "message for "+q.name, outcome); err != nil {
			return err
		}
		if outcome != nil {
			refused++
		}
	}
	im.result.Messages += len(messages) - refused
	return im.journal.update(q.name, func(n *note) { n.Done, n.Refused = n.Done+len(messages), n.Refused+refused })
}

// entryError returns the error for the batch entry with the given ID, or nil if the broker accepted the entry.
func entryError(out *sqs.SendMessageBatchOutput, id string) error {
	for _, taken := range out.Successful {
		if aws.ToString(taken.Id) == id {
			return nil
		}
	}
	for _, failed := range out.Failed {
		if aws.ToString(failed.Id) == id {
			err := &smithy.GenericAPIError{Code: aws.ToString(failed.Code), Message: aws.ToString(failed.Message), Fault: smithy.FaultServer}
			if failed.SenderFault {
				err.Fault = smithy.FaultClient
			}
			return err
		}
	}
	return fmt.Errorf("the response has no result for batch entry %s", id)
}

// newEntry builds the batch entry for a message. id must be unique to the message and the same in every attempt. It
// replaces the original deduplication ID, which several messages in a queue can share if they were sent more than five
// minutes apart.
func newEntry(m *export.Message, id string, now time.Time) types.SendMessageBatchRequestEntry {
	e := types.SendMessageBatchRequestEntry{Id: &id, MessageBody: &m.Body, MessageGroupId: optional(m.GroupID)}
	if core.IsFIFO(m.Queue) {
		e.MessageDeduplicationId = &id
	} else if m.State == export.Delayed {
		left := min(max(time.UnixMilli(m.AvailableMS).Sub(now), 0), core.MaxDelay)
		e.DelaySeconds = int32((left + time.Second - 1) / time.Second)
	}
	if m.TraceHeader != "" {
		e.MessageSystemAttributes = map[string]types.MessageSystemAttributeValue{
			"AWSTraceHeader": {DataType: new("String"), StringValue: &m.TraceHeader},
		}
	}
	e.MessageAttributes = make(map[string]types.MessageAttributeValue, len(m.Attributes))
	for name, a := range m.Attributes {
		e.MessageAttributes[name] = types.MessageAttributeValue{DataType: &a.Type, StringValue: optional(a.Value), BinaryValue: a.Binary}
	}
	return e
}

// isBeyondAPI reports whether SendMessage would reject the message, given the queue's exported attributes. Such a
// message came from a topic or another queue, or was sent before the size limit was lowered.
func isBeyondAPI(m *export.Message, size int, q *queue) bool {
	limit, err := strconv.Atoi(q.Attributes[string(core.MaximumMessageSize)])
	if size > core.MaxMessageSize || err == nil && size > limit {
		return true
	}
	for name, a := range m.Attributes {
		one := core.MessageAttribute{Name: name, DataType: a.Type, Value: a.Binary, Binary: a.Binary != nil}
		if !one.Binary {
			one.Value = []byte(a.Value)
		}
		if core.ValidateMessageAttributes([]core.MessageAttribute{one}) != nil {
			return true
		}
	}
	return false
}

// messageSize returns the number of bytes that a message counts toward the size limit of a batch.
func messageSize(m *export.Message) int {
	size := len(m.Body)
	for name, a := range m.Attributes {
		size += len(name) + len(a.Type) + len(a.Value) + len(a.Binary)
	}
	return size
}

// optional returns a pointer to text, or nil if text is empty.
func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
