package sqsapi

import (
	"fmt"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

var failedEntries = wire.List{JSON: "Failed", Query: "BatchResultErrorEntry"}

// batch holds the entries of a batch action. Each entry has an ID, and succeeds or fails independently.
type batch struct {
	list    wire.List
	given   bool
	entries []wire.Input
	ids     []string
	noID    int          // index of the first entry without an id; negative if there is none
	errors  []*sqs.Error // error of each entry; nil means success
	handles []string     // receipt handle of each entry; nil if the action takes none
}

// readBatch reads the entries and their ids.
func readBatch(r *request, list wire.List) batch {
	b := batch{list: list, noID: -1}
	b.entries, b.given = r.In.Structs(list)
	b.ids = make([]string, len(b.entries))
	b.errors = make([]*sqs.Error, len(b.entries))
	for i, in := range b.entries {
		id, ok := in.Text("Id")
		if !ok && b.noID < 0 {
			b.noID = i
		}
		b.ids[i] = id
	}
	return b
}

// validateBatch makes the checks that fail a whole batch, in the same order as AWS.
func validateBatch(r *request, queue sqs.QueueKey, b *batch) error {
	err := b.validate(r.IsQuery())
	if err == nil {
		return nil
	}
	return invalidFor(r, queue, err)
}

// validate checks the number and IDs of the entries. In the Query protocol, a missing list counts as an empty list,
// which is how AWS responded to SDKs that used Query (aws-sdk-php issue 630).
func (b *batch) validate(query bool) *sqs.Error {
	if !b.given && !query {
		return sqs.MissingParameterError(b.list.JSON)
	}
	if err := sqs.ValidateBatchCount(b.list.Query, len(b.entries)); err != nil {
		return err
	}
	if b.noID >= 0 {
		return b.missing(b.noID, "Id")
	}
	return sqs.ValidateBatchIDs(b.ids)
}

// missing returns the error for a required member that entry i lacks.
func (b *batch) missing(i int, member string) *sqs.Error {
	return sqs.MissingParameterError(fmt.Sprintf("%s.%d.%s", b.list.Query, i+1, member))
}

// spread matches a command's results to the entries that have not failed yet. It calls each(i, n) for entry i and
// result n, and returns n indexed by i. It panics unless there is exactly one result per such entry.
func (b *batch) spread(results int, each func(i, n int)) []int {
	numbers := make([]int, len(b.entries))
	n := 0
	for i := range b.entries {
		if b.errors[i] != nil {
			continue
		}
		numbers[i] = n
		each(i, n)
		n++
	}
	if n != results {
		panic(fmt.Sprintf("sqsapi: %d results for %d entries", results, n))
	}
	return numbers
}

// respondWithFailures responds to a batch in which every entry failed validation. No command was proposed, so it first
// checks that the queue exists.
func respondWithFailures(r *request, queue sqs.QueueKey, b *batch) error {
	if _, err := awsapi.Do[any](r, sqs.GetQueueUrl{Queue: queue}); err != nil {
		return err
	}
	writeBatch(r, b, wire.List{}, nil)
	return nil
}

// writeBatch writes a batch response: the successful and the failed entries, each in request order. If more is not nil,
// it is called to write additional members of successful entry i.
func writeBatch(r *request, b *batch, successful wire.List, more func(i int)) {
	failures := 0
	for _, err := range b.errors {
		if err != nil {
			failures++
		}
	}
	if failures < len(b.entries) {
		r.Out.OpenList(successful)
		for i, id := range b.ids {
			if b.errors[i] != nil {
				continue
			}
			r.Out.OpenStruct(successful)
			r.Out.Text("Id", id)
			if more != nil {
				more(i)
			}
			r.Out.CloseStruct(successful)
		}
		r.Out.CloseList(successful)
	}
	if failures > 0 {
		writeFailures(r, b)
	}
}

func writeFailures(r *request, b *batch) {
	r.Out.OpenList(failedEntries)
	for i, err := range b.errors {
		if err == nil {
			continue
		}
		call := words.Call{Form: words.BatchEntry}
		if b.handles != nil {
			call.Handle = b.handles[i]
		}
		code, message := call.Answer(err)
		shape := shapeOf(code)
		r.Out.OpenStruct(failedEntries)
		r.Out.Text("Id", b.ids[i])
		r.Out.Text("Code", shape.Code)
		r.Out.Text("Message", awsapi.Bounded(message))
		r.Out.Bool("SenderFault", shape.Status < 500)
		r.Out.CloseStruct(failedEntries)
	}
	r.Out.CloseList(failedEntries)
}
