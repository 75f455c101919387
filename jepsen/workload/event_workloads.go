package workload

// eventsVersion is the state version that added event buses and schedules.
const eventsVersion = 5

// targetRole makes a queue policy unnecessary. Holdfast does not assume it.
const targetRole = "arn:aws:iam::000000000000:role/jepsen"

func eventWorkloads() []Workload {
	return []Workload{
		{Name: "buses", Events: true, StateVersion: eventsVersion, New: newBusLoad, Text: "an event bus routes events to the queues of overlapping rules"},
		{Name: "schedules", Events: true, StateVersion: eventsVersion, New: newScheduleLoad, Text: "one-time and recurring schedules send to a queue"},
	}
}
