package sqsapi

import (
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

var (
	deleteEntries     = wire.List{JSON: "Entries", Query: "DeleteMessageBatchRequestEntry"}
	deletedEntries    = wire.List{JSON: "Successful", Query: "DeleteMessageBatchResultEntry"}
	visibilityEntries = wire.List{JSON: "Entries", Query: "ChangeMessageVisibilityBatchRequestEntry"}
	changedEntries    = wire.List{JSON: "Successful", Query: "ChangeMessageVisibilityBatchResultEntry"}
)

const maxVisibility = int64(sqs.MaxVisibilityTimeout / time.Second)

// parseHandle validates and decodes a receipt handle.
func parseHandle(r *request, handle string) (sqs.Receipt, *sqs.Error) {
	if handle == "" {
		return sqs.Receipt{}, sqs.MissingParameterError("ReceiptHandle")
	}
	receipt, ok := r.State.ParseHandle(handle)
	if !ok {
		return receipt, sqs.Refuse(sqs.ReceiptHandleIsInvalid, sqs.ReasonBadHandle)
	}
	return receipt, nil
}

func deleteMessage(r *request) error {
	queue := requestQueue(r)
	handle, _ := r.In.Text("ReceiptHandle")
	if err := checkRead(r, queue); err != nil {
		return err
	}
	receipt, invalid := parseHandle(r, handle)
	if invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	return settle(r, sqs.DeleteMessageBatch{Queue: queue, Receipts: []sqs.Receipt{receipt}})
}

func changeMessageVisibility(r *request) error {
	queue := requestQueue(r)
	handle, _ := r.In.Text("ReceiptHandle")
	timeout, given := r.In.Int("VisibilityTimeout")
	if err := checkRead(r, queue); err != nil {
		return err
	}
	entry, invalid := parseControl(r, handle, timeout)
	switch {
	case handle == "":
	case !given:
		invalid = sqs.MissingParameterError("VisibilityTimeout")
	case timeout < 0 || timeout > maxVisibility:
		invalid = sqs.Invalid(sqs.ReasonVisibilityRange, timeout)
	}
	if invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	return settle(r, visibilityCommand(queue, entry))
}

// settle executes a batch command that has a single receipt handle, and returns that entry's error.
func settle(r *request, c sqs.Command) error {
	result, err := awsapi.Do[sqs.BatchResult](r, c)
	if err != nil {
		return err
	}
	if refused := result.Errors[0]; refused != nil {
		return refused
	}
	return nil
}

func deleteMessageBatch(r *request) error {
	queue := requestQueue(r)
	b := readBatch(r, deleteEntries)
	b.readHandles()
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if err := validateBatch(r, queue, &b); err != nil {
		return err
	}
	c := sqs.DeleteMessageBatch{Queue: queue}
	for i, handle := range b.handles {
		receipt, err := parseHandle(r, handle)
		if b.errors[i] = err; err == nil {
			c.Receipts = append(c.Receipts, receipt)
		}
	}
	return settleBatch(r, &b, c, len(c.Receipts), deletedEntries)
}

func (b *batch) readHandles() {
	b.handles = make([]string, len(b.entries))
	for i, in := range b.entries {
		b.handles[i], _ = in.Text("ReceiptHandle")
	}
}

func changeMessageVisibilityBatch(r *request) error {
	queue := requestQueue(r)
	b := readBatch(r, visibilityEntries)
	b.readHandles()
	timeouts := make([]int64, len(b.entries))
	given := make([]bool, len(b.entries))
	for i, in := range b.entries {
		timeouts[i], given[i] = in.Int("VisibilityTimeout")
	}
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if err := validateBatch(r, queue, &b); err != nil {
		return err
	}
	entries := make([]sqs.ControlEntry, 0, sqs.MaxBatchEntries)
	for i, handle := range b.handles {
		entry, err := parseControl(r, handle, timeouts[i])
		switch {
		case handle == "":
		case !given[i]:
			err = b.missing(i, "VisibilityTimeout")
		case timeouts[i] < 0 || timeouts[i] > maxVisibility:
			err = sqs.Invalid(sqs.ReasonEntryVisibilityRange, timeouts[i])
		}
		if b.errors[i] = err; err == nil {
			entries = append(entries, entry)
		}
	}
	return settleBatch(r, &b, visibilityCommand(queue, entries...), len(entries), changedEntries)
}

// settleBatch executes c, which holds the count entries that passed validation, and writes the response for all
// entries.
func settleBatch(r *request, b *batch, c sqs.Command, count int, successful wire.List) error {
	if count == 0 {
		return respondWithFailures(r, c.Target(), b)
	}
	result, err := awsapi.Do[sqs.BatchResult](r, c)
	if err != nil {
		return err
	}
	b.spread(len(result.Errors), func(i, n int) { b.errors[i] = result.Errors[n] })
	writeBatch(r, b, successful, nil)
	return nil
}
