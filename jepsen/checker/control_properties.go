package checker

// Names of the coverage counters for queue controls (pause, park, defer) and event source mappings.
const (
	sentWhilePaused     = "messages sent to a paused queue"
	pausesAcrossFaults  = "pauses across a fault"
	sentWhileParked     = "messages sent to a parked group and received later"
	parksAcrossFaults   = "parked groups across a fault"
	deferredReceives    = "redeliveries after a deferral"
	deferredInOrder     = "deferred FIFO messages in order"
	failuresRetried     = "messages retried after a failed invocation"
	itemFailuresRetried = "messages retried after a partial batch failure"
	hangsRetried        = "messages retried after an invocation without a response"
	throttlesUncounted  = "throttled messages retried with the same receive count"
	invokedInOrder      = "FIFO messages invoked in order"
	invokedAcrossFaults = "FIFO messages invoked in order across a fault"
)

// ControlMinima returns the minimum coverage that a run must reach on the queues in Options.Controlled.
func ControlMinima() []Minimum {
	return []Minimum{
		{Counter: sentWhilePaused, Count: 5},
		{Counter: sentWhileParked, Count: 5},
		{Counter: deferredReceives, Count: 10},
		{Counter: deferredInOrder, Count: 5},
		{Counter: pausesAcrossFaults, Count: 1, Faults: true},
		{Counter: parksAcrossFaults, Count: 1, Faults: true},
	}
}

// MappingMinima returns the minimum coverage that a run must reach on the queues in Options.Mapped.
func MappingMinima() []Minimum {
	return []Minimum{
		{Counter: failuresRetried, Count: 5},
		{Counter: itemFailuresRetried, Count: 2},
		{Counter: hangsRetried, Count: 1},
		{Counter: throttlesUncounted, Count: 1},
		{Counter: invokedInOrder, Count: 10},
		{Counter: invokedAcrossFaults, Count: 1, Faults: true},
	}
}

// controlProperties are the guarantees of queue controls and event source mappings.
var controlProperties = []Property{{
	Name: "P24-pause", controlled: checkPause, mapped: checkPause,
	Text: "a paused queue delivers no messages, to clients or to functions",
	Explanation: "A pause is certainly in force from its response until the next resume is requested. The check looks for a " +
		"message that can only have been received in that time, because the receive or the send started after the pause. A resume " +
		"with an unknown outcome can take effect late, but only once, so it excuses one pause. Typical cause: a long poll that " +
		"ignores a pause that began while it was waiting.",
}, {
	Name: "P25-park", controlled: checkPark,
	Text: "a parked FIFO group delivers no messages until it is unparked",
	Explanation: "Consumers and operators park groups, which are then checked like the pauses of P24-pause. A group that becomes " +
		"empty is no longer parked, so a delivery counts only if the group certainly had messages throughout. A message must also " +
		"not be delivered more often than ParkAfterReceives allows. Typical cause: parked groups are missing from a snapshot.",
}, {
	Name: "P26-defer", controlled: checkDeferredCounts, mapped: checkInvocationCounts,
	Text: "a deferred receive does not raise the receive count",
	Explanation: "The receive count may include only the deliveries that were not deferred, and those that a receive with an " +
		"unknown outcome can have made. In a standard queue it must include every delivery that was not deferred. An event source " +
		"mapping defers a throttled batch, and leaves a failed one in flight, so each counted receive must have lasted a whole " +
		"visibility timeout. Typical cause: a deferral is applied as a plain visibility change.",
}, {
	Name: "P27-mapping", mapped: checkProcessed,
	Text: "an event source mapping deletes a message only after the function has reported success",
	Explanation: "The harness acts as the function. It succeeds, reports partial batch failures, returns errors and invalid " +
		"responses, throttles, and hangs. In the final drain it always succeeds. Once the queue is empty, the function must have " +
		"reported success for every message that was acknowledged or delivered. Typical cause: a response with status 200 that " +
		"reports an error is taken for a success.",
}, {
	Name: "P28-mapping-order", mapped: checkInvocationOrder,
	Text: "an event source mapping invokes the function with the messages of a FIFO group in order",
	Explanation: "Each message that precedes another in its group must come before it in the same event, or the function must " +
		"already have reported success for its last receive. The last receive is the one with the highest receive count, so the " +
		"check allows a late invocation by a former leader, but not a message that is received again after its successor. Typical " +
		"cause: a batch continues after one of its messages was returned to the queue.",
}}
