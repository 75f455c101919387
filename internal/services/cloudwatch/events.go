package cloudwatch

import (
	"errors"
	"strconv"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/sns"
)

// emitter puts the events of one account's alarms on its default bus, in the log entry that changes them. A rejected
// event does not undo the change, and is counted as dropped and recorded in the alarm's history.
type emitter struct {
	entry     fsm.Entry
	history   *history
	admission target.Admission
}

func (s *State) emitter(e fsm.Entry, admission target.Admission) *emitter {
	return &emitter{entry: e, history: &s.history, admission: admission}
}

func (m *emitter) stateChanged(old, a *Alarm) {
	m.emit(a, eventformat.AlarmStateChange, "state", func(w *jsonWriter) { w.stateChange(old, a) })
}

// configured emits the creation of an alarm if old is nil, and otherwise its update. As in AWS, an update that changes
// nothing emits no event.
func (m *emitter) configured(old, a *Alarm) {
	switch {
	case old == nil:
		m.configurationChanged("create", nil, a)
	case !old.equal(&a.Config):
		m.configurationChanged("update", old, a)
	}
}

func (m *emitter) configurationChanged(operation string, old, a *Alarm) {
	m.emit(a, eventformat.AlarmConfigurationChange, operation, func(w *jsonWriter) { w.configurationChange(operation, old, a) })
}

// emit puts one event on the bus. change distinguishes the IDs of the events that one revision of an alarm can have.
func (m *emitter) emit(a *Alarm, detailType, change string, detail func(*jsonWriter)) {
	e, bus := m.entry, sns.TopicKey{Account: a.Account, Name: target.TopicName(target.Events, "default")}
	if e.Version() < eventformat.AlarmEventsVersion || e.Topics().TargetCount(bus) == 0 {
		return
	}
	var w jsonWriter
	w.object("", func() { detail(&w) })
	arn := a.ARN(e.ARNs())
	id := sns.MessageID(target.NewID(arn, change, strconv.FormatUint(a.Revision, 10), strconv.FormatInt(int64(e.Now()), 10)))
	event := eventformat.Event{
		ID: id.String(), DetailType: detailType, Source: eventformat.AlarmSource, Account: a.Account, Region: e.ARNs().Region,
		Time: int64(e.Now()), Resources: []string{arn}, Detail: string(w.text),
	}
	_, err := e.Apply(sns.PublishEvents{Topic: bus, Events: []sns.EventEntry{{ID: id}}, Admission: m.admission}, event.Append(nil))
	if rejection, ok := errors.AsType[*sns.Error](err); ok {
		m.history.add(e.Version(), HistoryItem{Key: a.Key, Time: e.Now(), Event: EventDropped, Failure: string(rejection.Code)})
	}
}
