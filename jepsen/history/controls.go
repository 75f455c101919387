package history

// The operations of queue controls and event source mappings.
const (
	Pause  Kind = "pause"  // sets PausedUntil to "forever"
	Resume Kind = "resume" // sets PausedUntil to 0
	Defer  Kind = "defer"  // defers the message with Handle for the duration in Visibility
	Park   Kind = "park"   // parks Group, as the consumer that holds Handle or, if Handle is empty, as an operator
	Unpark Kind = "unpark" // unparks Group and retries its first message

	// Invocation is a request from an event source mapping to the harness's function. The request arrived at Call with
	// Messages, and the response was sent no earlier than Return. Text describes how the function behaved, and Names
	// holds the IDs of the messages for which it reported success.
	Invocation Kind = "invocation"
)
