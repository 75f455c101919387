package usage

// ShareError reports that a request is throttled because its own account uses too much memory or disk, so a retry alone
// does not help. Its text is meant for the client.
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

// Holder is an account that is throttled for its usage of one Class. Sizes are in bytes of Resource.
type Holder struct {
	Item            // the account's largest Item in that class
	Resource string // "memory" or "disk"
	// Bytes is the account's usage of the class, and Total is the usage of all accounts.
	Bytes, Total int64
	// The account is throttled while Bytes is above Share, and Total is at least Threshold.
	Share, Threshold int64
}
