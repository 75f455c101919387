package httpapi

import (
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sqs"
)

var (
	deleteEntries     = wire.List{JSON: "Entries", Query: "DeleteMessageBatchRequestEntry"}
	deletedEntries    = wire.List{JSON: "Successful", Query: "DeleteMessageBatchResultEntry"}
	visibilityEntries = wire.List{JSON: "Entries", Query: "ChangeMessageVisibilityBatchRequestEntry"}
	changedEntries    = wire.List{JSON: "Successful", Query: "ChangeMessageVisibilityBatchResultEntry"}
)

const maxVisibility = int64(sqs.MaxVisibilityTimeout / time.Second)

// parseHandle checks a receipt handle.
func (r *request) parseHandle(handle string) (sqs.Receipt, *sqs.Error) {
	if handle == "" {
		return sqs.Receipt{}, sqs.MissingParameterError("ReceiptHandle")
	}
	receipt, ok := r.server.broker.ParseHandle(handle)
	if !ok {
		return receipt, sqs.Refuse(sqs.ReceiptHandleIsInvalid, sqs.ReasonBadHandle)
	}
	return receipt, nil
}

func deleteMessage(r *request) error {
	queue := r.queue()
	r.handle, _ = r.in.Text("ReceiptHandle")
	if err := r.check(queue); err != nil {
		return err
	}
	receipt, invalid := r.parseHandle(r.handle)
	if invalid != nil {
		return r.invalid(queue, invalid)
	}
	return r.settle(sqs.DeleteMessageBatch{Queue: queue, Receipts: []sqs.Receipt{receipt}})
}

func changeMessageVisibility(r *request) error {
	queue := r.queue()
	r.handle, _ = r.in.Text("ReceiptHandle")
	timeout, given := r.in.Int("VisibilityTimeout")
	if err := r.check(queue); err != nil {
		return err
	}
	receipt, invalid := r.parseHandle(r.handle)
	switch {
	case r.handle == "":
	case !given:
		invalid = sqs.MissingParameterError("VisibilityTimeout")
	case timeout < 0 || timeout > maxVisibility:
		invalid = sqs.Invalid(sqs.ReasonVisibilityRange, timeout)
	}
	if invalid != nil {
		return r.invalid(queue, invalid)
	}
	entry := sqs.VisibilityEntry{Receipt: receipt, Timeout: time.Duration(timeout) * time.Second}
	return r.settle(sqs.ChangeMessageVisibilityBatch{Queue: queue, Entries: []sqs.VisibilityEntry{entry}})
}

// settle carries out a command about one handle.
func (r *request) settle(c sqs.Command) error {
	result, err := do[sqs.BatchResult](r, c)
	if err != nil {
		return err
	}
	if refused := result.Errors[0]; refused != nil {
		return refused
	}
	return nil
}

func deleteMessageBatch(r *request) error {
	queue := r.queue()
	b := r.readBatch(deleteEntries)
	b.readHandles()
	if err := r.check(queue); err != nil {
		return err
	}
	if err := r.validateBatch(queue, &b); err != nil {
		return err
	}
	c := sqs.DeleteMessageBatch{Queue: queue}
	for i, handle := range b.handles {
		receipt, err := r.parseHandle(handle)
		if b.errors[i] = err; err == nil {
			c.Receipts = append(c.Receipts, receipt)
		}
	}
	return r.settleBatch(&b, c, len(c.Receipts), deletedEntries)
}

func (b *batch) readHandles() {
	b.handles = make([]string, len(b.entries))
	for i, in := range b.entries {
		b.handles[i], _ = in.Text("ReceiptHandle")
	}
}

func changeMessageVisibilityBatch(r *request) error {
	queue := r.queue()
	b := r.readBatch(visibilityEntries)
	b.readHandles()
	timeouts := make([]int64, len(b.entries))
	given := make([]bool, len(b.entries))
	for i, in := range b.entries {
		timeouts[i], given[i] = in.Int("VisibilityTimeout")
	}
	if err := r.check(queue); err != nil {
		return err
	}
	if err := r.validateBatch(queue, &b); err != nil {
		return err
	}
	c := sqs.ChangeMessageVisibilityBatch{Queue: queue}
	for i, handle := range b.handles {
		receipt, err := r.parseHandle(handle)
		switch {
		case handle == "":
		case !given[i]:
			err = b.missing(i, "VisibilityTimeout")
		case timeouts[i] < 0 || timeouts[i] > maxVisibility:
			err = sqs.Invalid(sqs.ReasonEntryVisibilityRange, timeouts[i])
		}
		if b.errors[i] = err; err == nil {
			c.Entries = append(c.Entries, sqs.VisibilityEntry{Receipt: receipt, Timeout: time.Duration(timeouts[i]) * time.Second})
		}
	}
	return r.settleBatch(&b, c, len(c.Entries), changedEntries)
}

// settleBatch carries out a command about the handles that were right, count of
// them, and answers for all.
func (r *request) settleBatch(b *batch, c sqs.Command, count int, successful wire.List) error {
	if count == 0 {
		return r.answerFailed(c.Target(), b)
	}
	result, err := do[sqs.BatchResult](r, c)
	if err != nil {
		return err
	}
	b.spread(len(result.Errors), func(i, n int) { b.errors[i] = result.Errors[n] })
	r.writeBatch(b, successful, nil)
	return nil
}
