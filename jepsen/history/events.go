package history

// The operations on event buses and schedules. A bus is named in Topic, and a rule with its
// target is recorded as a Subscribe.
const (
	PutEvent Kind = "putevent" // one entry of PutEvents, with Body and Level
	// CreateSchedule creates a schedule that sends Body to Queue. It is first due at the Unix time in
	// Level, and then every Wait unless that is 0. The PublishID of its messages is the scheduled time.
	CreateSchedule Kind = "createschedule"
)
