package sqs

import "time"

// Command is a change to State, or a question that must be answered from a
// committed state. Each stands with its result and its rule in the file of its action.
//
//sumtype:decl
type Command interface {
	// apply is the rule of the command.
	apply(s *State, at Moment) (Result, []Event, *Error)
	// Target is the queue that the command is about. Its Name is empty for a
	// command about an account.
	Target() QueueKey
}

// QueueKey identifies a queue. A cluster is one region, so account and name
// suffice.
type QueueKey struct {
	Account string // 12 digits
	Name    string // with the .fifo suffix of a FIFO queue
}

// MessageID is the UUID that a client knows a message by, in binary. It is
// minted by whoever makes the command, so that State needs no randomness.
type MessageID [16]byte

// QueueDefault, as a timeout or a delay, stands for the queue's own attribute.
const QueueDefault time.Duration = -1

// Result is what a command gives back to the caller who sent it. It holds
// identities and numbers, never the content of a message.
//
//sumtype:decl
type Result interface{ sqsResult() }

// Done is the result of every command whose action has no output: the
// queue exists, and what was asked for holds now.
type Done struct{}

// BatchResult has one outcome for each entry of a DeleteMessageBatch or
// ChangeMessageVisibilityBatch, in their order; nil is success.
type BatchResult struct{ Errors []*Error }

func (Done) sqsResult()        {}
func (BatchResult) sqsResult() {}
