package usage

// ShareError says that a request is throttled for what its own account holds, so that a retry alone
// does not help. Its text is for the client.
type ShareError struct {
	Class    Class  // Definitions or Unfinished
	Resource string // "memory" or "disk"
}

func (e ShareError) Error() string {
	if e.Class == Unfinished {
		return "The account's unfinished publishes and events take too much of the node's " + e.Resource +
			". Retry once they are delivered, which may require consuming or purging full queues. Run holdfast doctor for details."
	}
	return "The account's definitions (such as queues, subscriptions, rules and schedules) take too much of the node's " + e.Resource +
		". Delete some of them before you retry. Run holdfast doctor for details."
}

// Holder is an account that is throttled for what it holds of one class. Its sizes are in bytes of the resource.
type Holder struct {
	Item            // the account's largest kind of that class
	Resource string // "memory" or "disk"
	// Bytes is what the account holds of the class, and Total what all accounts hold.
	Bytes, Total int64
	// The account is throttled while Bytes is above Share, and Total is at least Threshold.
	Share, Threshold int64
}
