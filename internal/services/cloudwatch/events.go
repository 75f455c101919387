package cloudwatch

import (
	"errors"
	"strconv"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// change is an alarm before and after a command. The first is nil for a new alarm, and the second for a deleted one.
type change struct{ before, after *Alarm }

// alarmEvent is the event about a change.
type alarmEvent struct {
	Key
	revision   uint64
	time       clustertime.Time
	detailType string
	kind       string // distinguishes the IDs of the events that one revision of an alarm can have
	detail     func(*jsonWriter)
}

// stateEvent takes only the configuration from a.
func stateEvent(a *Alarm, c *stateChange) alarmEvent {
	return alarmEvent{c.Key, c.revision, c.newSince, eventformat.AlarmStateChange, "state", func(w *jsonWriter) { w.stateChange(a, c) }}
}

// configurationEvents returns the events about changes. As in AWS, an update that changes nothing has no event.
func configurationEvents(now clustertime.Time, changes []change) (events []alarmEvent) {
	add := func(operation string, old, a *Alarm) {
		detail := func(w *jsonWriter) { w.configurationChange(operation, old, a) }
		events = append(events, alarmEvent{a.Key, a.Revision, now, eventformat.AlarmConfigurationChange, operation, detail})
	}
	for _, c := range changes {
		switch {
		case c.before == nil:
			add("create", nil, c.after)
		case c.after == nil:
			add("delete", nil, c.before)
		case !c.before.equal(&c.after.Config):
			add("update", c.before, c.after)
		}
	}
	return events
}

// emitRequested is emit for the changes that a client requests. If it fails, the caller must not make them.
func (s *State) emitRequested(e fsm.Entry, events ...alarmEvent) error {
	if len(events) > 0 && s.holdsEvents(events[0].Account) {
		return &Error{Code: BusFull}
	}
	return s.emit(e, target.Deferred, events...)
}

// emit puts all or none of the events of one account on its default bus. It fails with BusFull if the bus lacks
// capacity. After a panic in the bus, it records the failure in the alarms' history and succeeds, so that a recurring
// panic cannot stop alarms.
func (s *State) emit(e fsm.Entry, admission target.Admission, events ...alarmEvent) error {
	if len(events) == 0 || e.Version() < eventformat.AlarmEventsVersion {
		return nil
	}
	c := sns.PublishEvents{Topic: sns.TopicKey{Account: events[0].Account, Name: target.TopicName(target.Events, eventformat.DefaultBus)}, Admission: admission}
	if e.Topics().TargetCount(c.Topic) == 0 {
		return nil
	}
	texts := make([][]byte, len(events))
	c.Events = make([]sns.EventEntry, len(events))
	for i, event := range events {
		c.Events[i].ID, texts[i] = event.encode(e)
	}
	_, err := e.Apply(c, texts...)
	rejection, rejected := errors.AsType[*sns.Error](err)
	switch {
	case !rejected:
	case rejection.Code == sns.Throttling || rejection.Code == sns.OverLimit:
		return &Error{Code: BusFull}
	default:
		for _, event := range events {
			s.history.add(e.Version(), HistoryItem{Key: event.Key, Time: e.Now(), Event: EventDropped, Failure: string(rejection.Code)})
		}
	}
	return nil
}

func (event alarmEvent) encode(e fsm.Entry) (sns.MessageID, []byte) {
	var w jsonWriter
	w.object("", func() { event.detail(&w) })
	arn := event.ARN(e.ARNs())
	id := sns.MessageID(target.NewID(arn, event.kind, strconv.FormatUint(event.revision, 10), strconv.FormatInt(int64(event.time), 10)))
	envelope := eventformat.Event{
		ID: id.String(), DetailType: event.detailType, Source: eventformat.AlarmSource, Account: event.Account, Region: e.ARNs().Region,
		Time: int64(event.time), Resources: []string{arn}, Detail: string(w.text),
	}
	return id, envelope.Append(nil)
}
