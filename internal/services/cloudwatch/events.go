package cloudwatch

import (
	"errors"
	"strconv"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/sns"
)

// change is an alarm before and after a command. The first is nil for a new alarm, and the second for a deleted one.
type change struct{ before, after *Alarm }

// alarmEvent is the event about a change.
type alarmEvent struct {
	alarm      *Alarm
	detailType string
	kind       string // distinguishes the IDs of the events that one revision of an alarm can have
	detail     func(*jsonWriter)
}

func stateEvent(old, a *Alarm) alarmEvent {
	return alarmEvent{a, eventformat.AlarmStateChange, "state", func(w *jsonWriter) { w.stateChange(old, a) }}
}

func configurationEvent(operation string, old, a *Alarm) alarmEvent {
	return alarmEvent{a, eventformat.AlarmConfigurationChange, operation, func(w *jsonWriter) { w.configurationChange(operation, old, a) }}
}

// configurationEvents returns the events about changes. As in AWS, an update that changes nothing has no event.
func configurationEvents(changes []change) (events []alarmEvent) {
	for _, c := range changes {
		switch {
		case c.before == nil:
			events = append(events, configurationEvent("create", nil, c.after))
		case c.after == nil:
			events = append(events, configurationEvent("delete", nil, c.before))
		case !c.before.equal(&c.after.Config):
			events = append(events, configurationEvent("update", c.before, c.after))
		}
	}
	return events
}

// emit puts all or none of the events of one account on its default bus. If the bus lacks capacity, it fails with
// BusFull, and the caller must not make the changes that the events describe. After a panic in the bus, it records the
// failure in the alarms' history and succeeds, so that a recurring panic cannot stop alarms.
func (s *State) emit(e fsm.Entry, admission target.Admission, events ...alarmEvent) error {
	if len(events) == 0 || e.Version() < eventformat.AlarmEventsVersion {
		return nil
	}
	c := sns.PublishEvents{Topic: sns.TopicKey{Account: events[0].alarm.Account, Name: target.TopicName(target.Events, eventformat.DefaultBus)}, Admission: admission}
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
			s.history.add(e.Version(), HistoryItem{Key: event.alarm.Key, Time: e.Now(), Event: EventDropped, Failure: string(rejection.Code)})
		}
	}
	return nil
}

func (event alarmEvent) encode(e fsm.Entry) (sns.MessageID, []byte) {
	var w jsonWriter
	w.object("", func() { event.detail(&w) })
	arn := event.alarm.ARN(e.ARNs())
	id := sns.MessageID(target.NewID(arn, event.kind, strconv.FormatUint(event.alarm.Revision, 10), strconv.FormatInt(int64(e.Now()), 10)))
	envelope := eventformat.Event{
		ID: id.String(), DetailType: event.detailType, Source: eventformat.AlarmSource, Account: event.alarm.Account, Region: e.ARNs().Region,
		Time: int64(e.Now()), Resources: []string{arn}, Detail: string(w.text),
	}
	return id, envelope.Append(nil)
}
