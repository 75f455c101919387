package sns

// Command is a change to State, or a question that must be answered from a
// committed state. Each stands with its result and its rule in the file of its action.
//
//sumtype:decl
type Command interface {
	// apply is the rule of the command.
	apply(s *State, at Moment) (Result, *Error)
	// Target is the topic that the command is about. Its Name is empty for a
	// command about an account.
	Target() TopicKey
}

// TopicKey identifies a topic. A cluster is one region, so account and name
// suffice.
type TopicKey struct {
	Account string // 12 digits
	Name    string // with the .fifo suffix of a FIFO topic
}

// SubscriptionID is the last part of a subscription's ARN: a UUID, in binary. It
// is minted by whoever makes the command.
type SubscriptionID [16]byte

// MessageID is the UUID of a publish, in binary.
type MessageID [16]byte

// Result is what a command gives back to the caller who sent it.
//
//sumtype:decl
type Result interface{ snsResult() }

// Done is the result of every command whose action has no output, and of
// CreateTopic: what was asked for holds now.
type Done struct{}

func (Done) snsResult() {}
