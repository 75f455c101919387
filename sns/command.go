package sns

// Command is a change to State, or a read that must be served from committed state. Each command is defined with its
// result and its apply method in the file of its action.
//
//sumtype:decl
type Command interface {
	// apply executes the command.
	apply(s *State, at Moment) (Result, *Error)
	// Target returns the topic that the command acts on. Name is empty if the command acts on an account.
	Target() TopicKey
}

// TopicKey identifies a topic. A cluster has only one region, so the account and name suffice.
type TopicKey struct {
	Account string // 12 digits
	Name    string // includes the .fifo suffix of a FIFO topic
}

// SubscriptionID is the UUID at the end of a subscription's ARN, in binary. The caller that builds the command
// generates it.
type SubscriptionID [16]byte

// MessageID is the UUID of a publish, in binary.
type MessageID [16]byte

// Result is what a successful command returns to its caller.
//
//sumtype:decl
type Result interface{ snsResult() }

// Done is the result of CreateTopic and of every command whose action has no output. It indicates success.
type Done struct{}

func (Done) snsResult() {}
