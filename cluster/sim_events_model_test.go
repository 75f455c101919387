package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// simEventsModel uses the committed client commands to predict which messages schedules, scheduled rules and buses must
// send, and checks the messages that reach queues. It is independent of the broker's calendar code and of the leader's
// proposals.
type simEventsModel struct {
	reach func(state string)
	index uint64   // index of the latest entry applied to the model
	now   sqs.Time // cluster time of the latest entry
	err   error    // the first violation

	countsErrors bool // the state version of the latest entry has handler errors

	executed map[simAcknowledgement]bool
	timers   map[string]*simTimer // by the name of the schedule or rule
	disabled map[string]bool      // disabled event-pattern rules, by name
	events   map[sns.MessageID]bool
	owed     map[simEventCopy]int // number of expected messages that have not arrived yet
	calls    map[string]sqs.Time  // due time of each expected Lambda call, by simPayload.key
	failed   map[string]bool      // the calls that have reached a failure destination or dead-letter queue
	mustFail map[string]bool      // the calls whose handler throws, unless an earlier state version may count that as delivered

	spentTokens map[scheduler.Token]bool // client tokens of deletions, and of creations whose schedule has deleted itself
}

type simEventCopy struct{ id, queue string }

// simTimer is a schedule or a scheduled rule.
type simTimer struct {
	simTimerConfig
	createdBy scheduler.Token
	completed bool
	// earliest and latest bound the next occurrence. They differ after a late firing, because the leader skips missed
	// occurrences up to an unknown time before its entry.
	earliest, latest sqs.Time
}

type simTimerConfig struct {
	scheduler.Timing
	revision                       scheduler.Token // 0 for a rule
	enabled, deleteAfterCompletion bool
}

func newSimEventsModel(reach func(string)) *simEventsModel {
	return &simEventsModel{
		reach: reach, executed: map[simAcknowledgement]bool{}, timers: map[string]*simTimer{},
		disabled: map[string]bool{}, events: map[sns.MessageID]bool{}, owed: map[simEventCopy]int{},
		calls: map[string]sqs.Time{}, failed: map[string]bool{}, mustFail: map[string]bool{}, spentTokens: map[scheduler.Token]bool{},
	}
}

func (m *simEventsModel) failf(format string, args ...any) {
	m.err = cmp.Or(m.err, fmt.Errorf(format, args...))
}

// follow applies the entries that are new to the model.
func (m *simEventsModel) follow(committed []*simEntry) {
	for _, e := range committed {
		if e.applied == nil || e.Index <= m.index {
			continue
		}
		m.index, m.now, m.countsErrors = e.Index, max(m.now, e.at), e.version >= binding.Version
		// Steps do not record which command of an entry caused them. Firings are checked before the entry's commands,
		// because they were proposed earlier. Events are checked after the commands that put them.
		m.eachMessage(e, func(queue string) bool { return queue == simFiredQueue }, m.fire)
		for _, x := range e.operations {
			retried := m.isRetry(x.command)
			if rejection, ok := errors.AsType[*scheduler.Error](x.outcome.Err); ok && retried && !x.isRepetition() {
				m.failf("token: entry %d rejects the retry of %+v: %w", e.Index, x.command, rejection)
			}
			if x.repeatedInEntry {
				m.reach(fmt.Sprintf("%T repeated within an entry", x.command))
			}
			if !x.tookEffect() {
				continue
			}
			if m.executed[newSimAcknowledgement(e.Index, x.command)] = true; retried {
				m.reach(fmt.Sprintf("retried %T ignored", x.command))
			} else {
				m.execute(x.command)
			}
		}
		m.eachMessage(e, simIsBusTarget, m.deliver)
		m.eachMessage(e, simIsFailureQueue, m.noteFailure)
	}
}

// simPayload holds the fields of a message body that the model checks.
type simPayload struct {
	queue     string
	ID        string
	Resources []string
	Time      time.Time
	Revision  scheduler.Token

	// The fields of an invocation record.
	RequestPayload *simPayload
	RequestContext struct{ ApproximateInvokeCount int }
}

// key identifies an event, or an occurrence of a rule or schedule.
func (p simPayload) key() string {
	switch {
	case len(p.Resources) == 0:
		return "bus " + p.ID
	case p.Revision == 0:
		return fmt.Sprint("rule ", path.Base(p.Resources[0]), " ", p.Time.Unix())
	}
	return fmt.Sprint("schedule ", path.Base(p.Resources[0]), " ", p.Time.Unix())
}

// isRetry reports whether a command carries a client token that has already taken effect.
func (m *simEventsModel) isRetry(command raftfsm.Command) bool {
	switch c := command.(type) {
	case scheduler.PutSchedule:
		return !c.Update && (m.spentTokens[c.Token] || m.timers[c.Name] != nil && m.timers[c.Name].createdBy == c.Token)
	case scheduler.DeleteSchedule:
		return m.spentTokens[c.Token]
	}
	return false
}

func (m *simEventsModel) eachMessage(e *simEntry, inQueue func(string) bool, f func(simPayload)) {
	for _, step := range e.steps {
		if step.Kind != raftfsm.StepSent || !inQueue(step.Queue.Name) {
			continue
		}
		stored, err := step.Content()
		content, _ := sqs.ParseContent(stored)
		p := simPayload{queue: step.Queue.Name}
		if err := cmp.Or(err, json.Unmarshal(content.Body, &p)); err != nil {
			m.failf("entry %d sends %q to %s: %w", e.Index, content.Body, p.queue, err)
			return
		}
		f(p)
	}
}

func (m *simEventsModel) execute(command raftfsm.Command) {
	switch c := command.(type) {
	case scheduler.PutSchedule:
		if c.Target.ARN == simTargetSpec(simTargetFunction).ARN { // clients never change a schedule that targets the function
			due := simFirstOccurrence(c.Timing, m.now)
			m.calls[simPayload{Resources: []string{c.Name}, Time: time.UnixMilli(int64(due)), Revision: c.Token}.key()] = due
			m.spentTokens[c.Token] = true
			return
		}
		if exists := m.timers[c.Name] != nil; exists != c.Update {
			m.failf("state: entry %d puts %s with Update %t, but the schedule exists: %t", m.index, c.Name, c.Update, exists)
		}
		m.putTimer(c.Name, simTimerConfig{c.Timing, c.Token, c.Enabled, c.DeleteAfterCompletion})
	case scheduler.DeleteSchedule:
		delete(m.timers, c.Name)
		m.spentTokens[c.Token] = true
	case events.PutRule:
		if c.Config.Schedule != "" {
			m.putTimer(c.Name, simTimerConfig{Timing: scheduler.Timing{Expression: c.Config.Schedule}, enabled: c.Config.State == events.Enabled})
		}
	case events.SetRuleState:
		m.disabled[c.Name] = c.State == events.Disabled
	case sns.PublishEvents:
		for _, e := range c.Events {
			if m.events[e.ID] {
				m.failf("event: entry %d puts %s again", m.index, e.ID)
			}
			m.events[e.ID] = true
			m.route(e.ID, simOrdersBus)
		}
	}
}

// putTimer creates or updates a timer. An update keeps the next occurrence, unless the timing changes or the timer was
// disabled before it completed.
func (m *simEventsModel) putTimer(name string, c simTimerConfig) {
	t, from := m.timers[name], m.now+1 // an occurrence may have fired in this millisecond
	if t == nil {
		t, from = &simTimer{createdBy: c.revision}, m.now
	}
	if t.isDue(m.now) {
		m.reach("timer changed while it is due")
	}
	if t.Timing != c.Timing || !t.enabled && !t.completed {
		first := simFirstOccurrence(c.Timing, from)
		t = &simTimer{createdBy: t.createdBy, earliest: first, latest: first}
	}
	t.simTimerConfig, m.timers[name] = c, t
	m.deleteIfCompleted(name)
}

func simFirstOccurrence(t scheduler.Timing, from sqs.Time) sqs.Time {
	if at, err := time.Parse(simAtLayout, t.Expression); err == nil {
		return sqs.Time(at.UnixMilli())
	}
	if t.Start >= from || t.Start == 0 && t.Expression != simEveryMinute {
		return max(t.Start, from)
	}
	period := simIntervalOf(t)
	return from + (period-(from-t.Start)%period)%period
}

// simIntervalOf returns the interval of a recurring schedule, or 0 for a one-time schedule.
func simIntervalOf(t scheduler.Timing) sqs.Time {
	return sqs.Time(simIntervals[t.Expression].Milliseconds())
}

func (t *simTimer) isDue(now sqs.Time) bool { return t.enabled && !t.completed && t.latest <= now }

func (m *simEventsModel) deleteIfCompleted(name string) {
	if t := m.timers[name]; t.enabled && t.completed && t.deleteAfterCompletion {
		delete(m.timers, name)
		m.spentTokens[t.createdBy] = true
		m.reach("schedule deleted after completion")
	}
}

func (m *simEventsModel) fire(p simPayload) {
	name := path.Base(p.Resources[0])
	t := m.timers[name]
	if t == nil || !t.enabled || t.revision != p.Revision {
		m.failf("stale-revision: entry %d fires revision %d of %s, which is now %+v", m.index, p.Revision, name, t)
		return
	}
	scheduled, period := sqs.Time(p.Time.UnixMilli())+t.earliest%1000, simIntervalOf(t.Timing) // restore the milliseconds that the payload omits
	switch {
	case t.completed || scheduled < t.earliest || scheduled > t.latest || period > 0 && (scheduled-t.earliest)%period != 0:
		m.failf("occurrence: entry %d fires %s for %d, which is not the next occurrence of %+v", m.index, name, scheduled, t)
	case scheduled > m.now:
		m.failf("early: entry %d fires %s for %d at %d", m.index, name, scheduled, m.now)
	}
	if t.revision == 0 {
		m.calls[p.key()] = m.now
	}
	function, _, _ := strings.Cut(t.Expression, "(")
	arn, _ := arns.Parse(p.Resources[0])
	m.reach(fmt.Sprintf("%s() fired by the service %s", function, arn.Service))
	if m.now > scheduled.Add(time.Second) {
		m.reach("occurrence fired more than a second late")
	}
	if period == 0 {
		t.completed = true
		m.deleteIfCompleted(name)
		return
	}
	t.earliest, t.latest = scheduled+period, m.now+period-(m.now-scheduled)%period
}

// route records the messages that an event on a bus must cause. There are so few rules that the fan-out completes
// within the entry that puts the event.
func (m *simEventsModel) route(id sns.MessageID, bus string) {
	for _, r := range simBusRules {
		if r.bus != bus || m.disabled[r.name] || simLevel(id) < r.fromLevel {
			continue
		}
		for _, name := range r.targets {
			switch name {
			case simAuditBus:
				m.route(id, name)
			case simTargetFunction:
				key := simPayload{ID: id.String()}.key()
				m.calls[key], m.mustFail[key] = m.now, m.countsErrors && simThrows(key)
			default:
				m.owed[simEventCopy{id.String(), strings.TrimPrefix(name, "topic:")}]++
			}
		}
	}
}

func simIsBusTarget(queue string) bool {
	return slices.ContainsFunc(simBusRules, func(r simBusRule) bool {
		return slices.Contains(r.targets, queue) || slices.Contains(r.targets, "topic:"+queue)
	})
}

func (m *simEventsModel) deliver(p simPayload) {
	c := simEventCopy{p.ID, p.queue}
	if m.owed[c]--; m.owed[c] < 0 {
		m.failf("event: entry %d sends %s to %s more often than rules match it", m.index, p.ID, p.queue)
	}
	m.reach("event delivered to the queue " + p.queue)
}

// checkCalls checks the Lambda calls made so far. It returns an error if a call that was due by until has
// neither succeeded nor been reported as failed.
func (m *simEventsModel) checkCalls(ran map[string]bool, until sqs.Time) error {
	for key := range ran {
		if from, ok := m.calls[key]; !ok || from > m.now {
			m.failf("event: the function was called for %s, which no committed entry causes", key)
		}
	}
	for key, from := range m.calls {
		if from <= until && (!ran[key] || m.mustFail[key]) && !m.failed[key] {
			return fmt.Errorf("the function has not handled %s", key)
		}
	}
	return nil
}

// undelivered returns an error if any event, or any occurrence due by until, has not been delivered.
func (m *simEventsModel) undelivered(until sqs.Time) error {
	for name, t := range m.timers {
		if t.isDue(until) {
			return fmt.Errorf("%s has not fired: %+v", name, t)
		}
	}
	for c, missing := range m.owed {
		if missing > 0 {
			return fmt.Errorf("event %s has not reached %s", c.id, c.queue)
		}
	}
	return nil
}
