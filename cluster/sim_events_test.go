package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	simFiredQueue = "fired" // the target of schedules and scheduled rules, directly or through simFiredTopic

	// Targets other than queues. Each topic has one subscription, to the queue of the same name.
	simFiredTopic     = "topic:" + simFiredQueue
	simNotifiedTopic  = "topic:notified"
	simTargetFunction = "function:target"

	simOrdersBus = "orders" // the bus on which clients put events
	simAuditBus  = "audit"

	simAtLayout    = "at(2006-01-02T15:04:05)"
	simEveryMinute = "cron(* * * * ? *)"
)

// simIntervals maps each recurring schedule expression that the clients use to its interval.
var simIntervals = map[string]time.Duration{simEveryMinute: time.Minute, "rate(1 minute)": time.Minute, "rate(2 minutes)": 2 * time.Minute}

// simBusRule is an event bus rule that matches events whose level is at least fromLevel.
type simBusRule struct {
	bus, name string
	fromLevel int
	targets   []string // target names, as accepted by simTargetSpec
}

// simBusRules lists the rules on the simulated event buses. Clients enable and disable the first rule at random.
var simBusRules = []simBusRule{
	{simOrdersBus, "toggled", 1, []string{"sometimes"}},
	{simOrdersBus, "all", 0, []string{"shared"}},
	{simOrdersBus, "high", 5, []string{"shared", "transformed", simAuditBus, simNotifiedTopic}},
	{simAuditBus, "highest", 7, []string{"audited"}},
	{simOrdersBus, "called", 8, []string{simTargetFunction}},
}

func simLevel(id sns.MessageID) int { return int(id[0] % 10) }

func simRuleKey(bus, name string) events.RuleKey {
	return events.RuleKey{Bus: events.BusKey{Account: simAccount, Name: bus}, Name: name}
}

func simScheduleKey(name string) scheduler.Key {
	return scheduler.Key{Group: scheduler.GroupKey{Account: simAccount, Name: scheduler.DefaultGroup}, Name: name}
}

func (r simBusRule) create() []raftfsm.Command {
	key := simRuleKey(r.bus, r.name)
	pattern := fmt.Sprintf(`{"detail":{"level":[{"numeric":[">=",%d]}]}}`, r.fromLevel)
	commands := []raftfsm.Command{events.PutRule{RuleKey: key, Config: events.RuleConfig{Pattern: pattern, State: events.Enabled}}}
	for _, name := range r.targets {
		commands = append(commands, simAddTarget(key, name)...)
	}
	return commands
}

func simAddTarget(rule events.RuleKey, name string) (commands []raftfsm.Command) {
	t := events.TargetConfig{ID: name, Spec: simTargetSpec(name)}
	switch to := target.ParseDestination(t.ARN); to.Kind {
	case target.Queue:
		commands = append(commands, sqs.CreateQueue{Queue: simQueueKey(name)})
	case target.Topic:
		commands = simSubscriber{topic: to.Name, name: to.Name}.create(101)
	}
	if name == "transformed" {
		t.Input = eventrule.InputConfig{Kind: eventrule.Template, Text: `{"id":<id>}`, Paths: []eventrule.NamedPath{{Name: "id", Path: "$.id"}}}
	}
	return append(commands, events.PutTargets{RuleKey: rule, Targets: []events.TargetConfig{t}})
}

// simTargetSpec returns the target for name, which is a queue name or one of the constants for other targets.
func simTargetSpec(name string) target.Spec {
	spec := target.Spec{ARN: simARN("sqs", name), MaxAgeSeconds: target.MaxAgeSeconds, MaxRetries: target.MaxRetries}
	switch topic, isTopic := strings.CutPrefix(name, "topic:"); {
	case isTopic:
		spec.ARN = simARN("sns", topic)
	case name == simTargetFunction:
		spec.ARN, spec.DeadLetterARN = simARN("lambda", name), simARN("sqs", simTargetDeadLetter)
	case name == simAuditBus:
		spec.ARN = simARN("events", "event-bus/"+name)
	}
	return spec
}

// simEventBridge drives the simulated clients of schedules, scheduled rules and event buses.
type simEventBridge struct {
	w       *simWorld
	load    *simLoad
	enabled bool

	// The following fields are guarded by simWorld.mu.
	acknowledged map[simAcknowledgement]bool
	calls        map[string]bool // whether the handler has run to its end or thrown, by simPayload.key
}

// simAcknowledgement identifies a command in the log.
type simAcknowledgement struct {
	index   uint64
	command string
}

func newSimAcknowledgement(index uint64, command raftfsm.Command) simAcknowledgement {
	if c, ok := command.(sns.PublishEvents); ok {
		return simAcknowledgement{index, fmt.Sprint("event ", c.Events[0].ID)}
	}
	return simAcknowledgement{index, fmt.Sprintf("%T", command)}
}

// newSimEventBridge enables the clients for half of the seeds whose initial state version supports EventBridge.
func newSimEventBridge(w *simWorld, load *simLoad) *simEventBridge {
	enabled := w.plan.version >= servicesVersion && w.random("events").IntN(2) == 0
	return &simEventBridge{w: w, load: load, enabled: enabled, acknowledged: map[simAcknowledgement]bool{}, calls: map[string]bool{}}
}

// simScheduledRules lists the scheduled rules. If restarts is set, a client keeps changing the rule's schedule.
var simScheduledRules = []struct {
	name     string
	restarts bool
	target   string // second target; every rule also targets simTargetFunction
}{{"steady-rule", false, simFiredTopic}, {"changing-rule", true, simFiredQueue}}

func (s *simEventBridge) setUp() error {
	if !s.enabled {
		return nil
	}
	commands := simFailureDestinations()
	for _, name := range []string{simOrdersBus, simAuditBus} {
		commands = append(commands, events.CreateBus{BusKey: events.BusKey{Account: simAccount, Name: name}})
	}
	for _, r := range simBusRules {
		commands = append(commands, r.create()...)
	}
	for _, r := range simScheduledRules {
		commands = append(commands, simScheduledRule(r.name, simEveryMinute, events.Disabled))
		for _, name := range []string{r.target, simTargetFunction} {
			commands = append(commands, simAddTarget(simRuleKey(events.DefaultBus, r.name), name)...)
		}
	}
	s.bind(commands)
	return s.load.newClient().runAll(commands...)
}

func simScheduledRule(name, expression string, state events.RuleState) events.PutRule {
	return events.PutRule{RuleKey: simRuleKey(events.DefaultBus, name), Config: events.RuleConfig{Schedule: expression, State: state}}
}

// run runs the clients until ctx is done, then waits for their outstanding requests.
func (s *simEventBridge) run(ctx context.Context) {
	if !s.enabled {
		return
	}
	var clients sync.WaitGroup
	defer clients.Wait()
	repeat := func(step func(c *simClient)) {
		c := s.load.newClient()
		clients.Go(func() {
			for ctxtime.Sleep(ctx, between(c.random, 0, time.Second)) {
				step(c)
			}
		})
	}
	for i := range 4 {
		repeat(s.putEvents)
		repeat(func(c *simClient) { s.raceWithSchedule(ctx, c, fmt.Sprint("changing-", i)) })
		timing := scheduler.Timing{Expression: "rate(1 minute)", Start: sqs.Time(time.Now().Unix()+int64(i)*5) * 1000}
		repeat(func(c *simClient) {
			s.putSchedule(c, fmt.Sprint("steady-", i), timing, true)
			ctxtime.Sleep(ctx, 10*time.Second)
		})
	}
	repeat(func(c *simClient) { s.scheduleCall(ctx, c) })
	if s.hasRoles() {
		repeat(func(c *simClient) { s.changeRole(ctx, c) })
		repeat(func(c *simClient) { s.changeFunction(ctx, c) })
	}
	for _, r := range simScheduledRules {
		repeat(func(c *simClient) { s.changeScheduledRule(ctx, c, r.name, r.restarts) })
	}
	repeat(func(c *simClient) {
		r := simBusRules[0]
		s.do(c, events.SetRuleState{RuleKey: simRuleKey(r.bus, r.name), State: oneOf(c.random, events.Enabled, events.Disabled)})
		ctxtime.Sleep(ctx, 2*time.Second)
	})
}

// do makes a request once, and reports whether it was acknowledged.
func (s *simEventBridge) do(c *simClient, command raftfsm.Command, bodies ...[]byte) bool {
	o := c.call(simCommand(command, bodies...), make([]history.Operation, 1))[0]
	if o.Outcome == history.OK {
		s.w.locked(func() { s.acknowledged[newSimAcknowledgement(o.Index, command)] = true })
	}
	return o.Outcome == history.OK
}

// doWithToken makes a request that has a client token. It repeats the request after a failure, and after some
// successes.
func (s *simEventBridge) doWithToken(c *simClient, command raftfsm.Command, bodies ...[]byte) {
	if !s.do(c, command, bodies...) || c.random.IntN(3) == 0 {
		time.Sleep(oneOf(c.random, 0, between(c.random, 0, 2*time.Second)))
		s.do(c, command, bodies...)
	}
}

func (c *simClient) newToken() scheduler.Token { return scheduler.Token(c.random.Uint64() | 1) }

func (s *simEventBridge) putEvents(c *simClient) {
	command := sns.PublishEvents{Topic: events.BusKey{Account: simAccount, Name: simOrdersBus}.Topic()}
	var bodies [][]byte
	for range 1 + c.random.IntN(3) {
		id := sns.MessageID(c.newMessageID())
		event := eventformat.Event{ID: id.String(), Source: "shop", DetailType: "order", Account: simAccount, Detail: fmt.Sprintf(`{"level":%d}`, simLevel(id))}
		command.Events, bodies = append(command.Events, sns.EventEntry{ID: id}), append(bodies, event.Append(nil))
	}
	s.do(c, command, bodies...)
}

// commitTime returns roughly the longest time that a command takes without faults.
func (s *simEventBridge) commitTime() time.Duration {
	return 2*s.w.plan.latency + 2*s.w.plan.syncLatency
}

// raceWithSchedule makes a schedule due soon, and changes it at about that time.
func (s *simEventBridge) raceWithSchedule(ctx context.Context, c *simClient, name string) {
	due := time.Now().Add(between(c.random, 0, 3*time.Second)).Truncate(time.Second)
	timing := oneOf(c.random,
		scheduler.Timing{Expression: due.UTC().Format(simAtLayout)},
		scheduler.Timing{Expression: due.UTC().Format(simAtLayout)},
		scheduler.Timing{Expression: "rate(1 minute)", Start: sqs.Time(due.Add(-time.Hour).UnixMilli())},
		scheduler.Timing{Expression: "rate(2 minutes)"},
	)
	s.putSchedule(c, name, timing, true)
	ctxtime.Sleep(ctx, time.Until(due)+between(c.random, -s.commitTime(), s.commitTime()/2))
	switch c.random.IntN(5) {
	case 0:
		s.doWithToken(c, scheduler.DeleteSchedule{Key: simScheduleKey(name), Token: c.newToken()})
	case 1:
		s.putSchedule(c, name, timing, false)
	case 2, 3:
		s.putSchedule(c, name, timing, true)
	}
}

// putSchedule updates or creates a schedule.
func (s *simEventBridge) putSchedule(c *simClient, name string, timing scheduler.Timing, enabled bool) {
	config := scheduler.Config{Timing: timing, Target: simTargetSpec(oneOf(c.random, simFiredQueue, simFiredTopic)), DeleteAfterCompletion: c.random.IntN(2) == 0}
	for _, update := range []bool{true, false} {
		command := scheduler.PutSchedule{Key: simScheduleKey(name), Update: update, Token: c.newToken(), Config: config, Enabled: enabled}
		details := simScheduleDetails(command)
		if c.random.IntN(2) == 0 { // precompute the first occurrence, as a node with a skewed clock would
			command.PlannedAt = sqs.Time(time.Now().Add(between(c.random, -2*time.Second, 2*time.Second)).UnixMilli())
			command.First, _ = timerworker.Plan(scheduler.Definition(config, details), command.PlannedAt)
		}
		if !update {
			s.doWithToken(c, command, scheduler.AppendDetails(nil, details))
		} else if s.do(c, command, scheduler.AppendDetails(nil, details)) {
			return
		}
	}
}

// scheduleCall creates a schedule that calls the function once.
func (s *simEventBridge) scheduleCall(ctx context.Context, c *simClient) {
	token, due := c.newToken(), time.Now().Add(c.seconds(0, 3))
	command := scheduler.PutSchedule{Key: simScheduleKey(fmt.Sprint("call-", token)), Token: token, Enabled: true, Config: scheduler.Config{
		Timing: scheduler.Timing{Expression: due.UTC().Format(simAtLayout)}, Target: simTargetSpec(simTargetFunction), DeleteAfterCompletion: true,
	}}
	s.doWithToken(c, command, scheduler.AppendDetails(nil, simScheduleDetails(command)))
	ctxtime.Sleep(ctx, 2*time.Second)
}

// callFunction implements Config.callEndpoint for simTargetFunction. The first call for a payload may fail, and
// the handler always throws for some.
func (s *simEventBridge) callFunction(ctx context.Context, r delivery.Request) delivery.Result {
	var p simPayload
	if err := json.Unmarshal(r.Body, &p); err != nil {
		s.w.failf("event: the function got %q: %v", r.Body, err)
	}
	var fails bool
	var took time.Duration
	s.w.locked(func() {
		ran, called := s.calls[p.key()]
		s.calls[p.key()], fails, took = ran, !called && s.w.dice.IntN(5) == 0, time.Millisecond<<s.w.dice.IntN(10)
	})
	if !ctxtime.Sleep(ctx, took) || fails {
		return delivery.Result{Class: delivery.Retryable, Cause: delivery.TimedOut}
	}
	s.w.locked(func() { s.calls[p.key()] = true })
	if simThrows(p.key()) {
		return simHandlerError
	}
	return simResponses[0]
}

// simScheduleDetails returns schedule details whose Input resembles the event of a scheduled rule, and carries the
// command's token as the schedule's revision.
func simScheduleDetails(c scheduler.PutSchedule) scheduler.Details {
	return scheduler.Details{
		ARN:   simARN("scheduler", "schedule/default/"+c.Name),
		Input: fmt.Sprintf(`{"resources":["<aws.scheduler.schedule-arn>"],"time":"<aws.scheduler.scheduled-time>","revision":%d}`, c.Token),
	}
}

func (s *simEventBridge) changeScheduledRule(ctx context.Context, c *simClient, name string, restarts bool) {
	if !restarts {
		s.do(c, simScheduledRule(name, simEveryMinute, events.Enabled))
		ctxtime.Sleep(ctx, 10*time.Second)
		return
	}
	for range 2 { // a rate() rule fires immediately, so the second change races with that firing
		expression := oneOf(c.random, "rate(1 minute)", "rate(2 minutes)", simEveryMinute)
		s.do(c, simScheduledRule(name, expression, oneOf(c.random, events.Enabled, events.Enabled, events.Disabled)))
	}
	ctxtime.Sleep(ctx, time.Second)
}

// check verifies the schedules and events of the whole run. All faults must have ended.
func (s *simEventBridge) check() {
	if !s.enabled {
		return
	}
	var deadline sqs.Time
	s.load.newClient().retry(simView(func(v raftfsm.View) { deadline = v.Now() }))
	m := newSimEventsModel(s.w.reach)
	s.w.await("the delivery of all occurrences and events", simLivenessLimit, func() (pending error) {
		s.w.locked(func() {
			s.w.raft.checkDigests()
			m.follow(s.w.raft.committed)
			pending = cmp.Or(m.checkCalls(s.calls, deadline), m.undelivered(deadline))
			for a := range s.acknowledged {
				if !m.executed[a] {
					m.failf("loss: %s was acknowledged, but entry %d does not have it", a.command, a.index)
				}
			}
		})
		if m.err != nil {
			s.w.failf("%v", m.err)
		}
		return pending
	})
	s.w.locked(func() {
		for key := range s.calls {
			source, _, _ := strings.Cut(key, " ")
			s.w.reach("function called as the target of a " + source)
		}
	})
}
