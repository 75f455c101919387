package sqs

import "time"

// Command is a change to State, or a read that must be served from committed state. Each command is defined in the file
// for its action, together with its result type and apply method.
//
//sumtype:decl
type Command interface {
	// apply executes the command.
	apply(s *State, at Moment) (Result, []Event, *Error)
	// Target returns the queue that the command applies to. Its Name is empty for an account-level command.
	Target() QueueKey
}

// QueueKey identifies a queue. A cluster is one region, so account and name
// suffice.
type QueueKey struct {
	Account string // 12 digits
	Name    string // includes the .fifo suffix of a FIFO queue
}

// MessageID is the binary form of the UUID that identifies a message to clients. The command's creator generates it, so
// that State needs no randomness.
type MessageID [16]byte

// QueueDefault is a visibility timeout or delay that selects the value of the queue's own attribute.
const QueueDefault time.Duration = -1

// Result is what a command returns to its caller. It holds IDs and numbers, never message content.
//
//sumtype:decl
type Result interface{ sqsResult() }

// Done is the result of a successful command whose action has no output.
type Done struct{}

// BatchResult has one error for each entry of a DeleteMessageBatch or ChangeMessageVisibilityBatch, in request order. A
// nil error means success.
type BatchResult struct{ Errors []*Error }

func (Done) sqsResult()        {}
func (BatchResult) sqsResult() {}
