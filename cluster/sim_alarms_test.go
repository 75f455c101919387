package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/alarmtext"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	// simMinute is the shortened minute in runs with alarms or buses. It is about as long as an election.
	simMinute = 2 * time.Second

	simWatchedQueue = "watched"
	simPagerQueue   = "pager" // receives alarm notifications through the topic of the same name
)

// The metrics that the simulated alarms watch. Each alarm has a threshold of 1.
var (
	simGauge   = simQueueMetric(simWatchedQueue, "ApproximateNumberOfMessagesVisible", "Maximum")
	simCounter = simQueueMetric(simWatchedQueue, "NumberOfMessagesSent", "Sum")
	simCustom  = metricdata.MetricStat{Metric: metricdata.Metric{Namespace: "Shop", Name: "Errors"}, Stat: "Maximum"}
)

func simQueueMetric(queue, name, stat string) metricdata.MetricStat {
	return metricdata.MetricStat{Stat: stat, Metric: metricdata.Metric{
		Namespace: "AWS/SQS", Name: name, Dimensions: []metricdata.Dimension{{Name: "QueueName", Value: queue}},
	}}
}

func simMetricParts() []metricrecorder.Part {
	return []metricrecorder.Part{sqsmetrics.Part(), {Pins: cloudwatchworker.Pins}}
}

// simAlarm returns an alarm on the latest period of a metric. It notifies simPagerQueue of every state change.
func simAlarm(stat metricdata.MetricStat, minutes int, treatment cloudwatch.MissingData) cloudwatch.PutAlarm {
	topic := []string{simARN("sns", simPagerQueue)}
	stat.Period = 60 * minutes
	return cloudwatch.PutAlarm{
		Key: cloudwatch.Key{Account: simAccount, Name: fmt.Sprintf("%s-%d-%s", stat.Metric.Name, stat.Period, treatment)},
		Config: cloudwatch.Config{
			Stat: stat, EvaluationPeriods: 1, Threshold: 1, Comparison: cloudwatch.GreaterThanOrEqual, TreatMissingData: treatment,
			ActionsEnabled: true, OKActions: topic, AlarmActions: topic, InsufficientDataActions: topic,
		},
	}
}

func simAlarmResources() []raftfsm.Command {
	return append(simSubscriber{topic: simPagerQueue, name: simPagerQueue}.create(100), sqs.CreateQueue{Queue: simQueueKey(simWatchedQueue)})
}

// simAlarms holds the alarms of a run, and drives the clients that make their metrics rise, fall and stop.
type simAlarms struct {
	w      *simWorld
	load   *simLoad
	alarms []cloudwatch.PutAlarm // empty in a run without alarms
	empty  []simEmptyMinute
}

// newSimAlarms chooses the alarms of a run. Half of the seeds whose initial state version supports alarms get any.
func newSimAlarms(w *simWorld, load *simLoad) *simAlarms {
	s, r := &simAlarms{w: w, load: load}, w.random("alarms")
	if w.plan.version < servicesVersion || r.IntN(2) == 0 {
		return s
	}
	for _, stat := range []metricdata.MetricStat{simGauge, simCounter, simCustom} {
		for _, treatment := range []cloudwatch.MissingData{
			cloudwatch.TreatAsMissing, cloudwatch.TreatAsIgnore, cloudwatch.TreatAsBreaching, cloudwatch.TreatAsNotBreaching,
		} {
			s.alarms = append(s.alarms, simAlarm(stat, oneOf(r, 1, 1, 3), treatment))
		}
	}
	return s
}

func (s *simAlarms) configure(c *Config) {
	if len(s.alarms) > 0 {
		c.Seed.TestMode, c.Seed.Minute, c.Metrics = true, simMinute, simMetricParts()
	}
}

func (s *simAlarms) setUp() error {
	if len(s.alarms) == 0 {
		return nil
	}
	c, commands := s.load.newClient(), simAlarmResources()
	for _, a := range s.alarms {
		commands = append(commands, a)
	}
	return c.runAll(commands...)
}

// simPhase selects whether the clients currently drive the metrics above the alarm threshold or below it.
type simPhase int

const (
	simBreaching simPhase = iota
	simHealthy
	simSilent // like simHealthy, but the custom metric has no data
)

// run updates the metrics in the middle of each minute until ctx is done, then waits for outstanding requests.
func (s *simAlarms) run(ctx context.Context) {
	var clients sync.WaitGroup
	defer clients.Wait()
	for r := s.w.random("phases"); len(s.alarms) > 0; {
		phase := oneOf(r, simBreaching, simBreaching, simHealthy, simSilent)
		for range oneOf(r, 1, 2, 4, 10) {
			if !ctxtime.Sleep(ctx, simMinute-(s.w.now()+simMinute/2)%simMinute) {
				return
			}
			s.noteEmptyMinutes()
			c, operator := s.load.newClient(), s.load.newClient()
			clients.Go(func() { s.act(c, phase) })
			clients.Go(func() { s.setState(operator) })
		}
	}
}

func (s *simAlarms) act(c *simClient, phase simPhase) {
	datum := metricdata.Datum{Metric: simCustom.Metric, Unit: "None", Count: 1}
	if phase == simBreaching {
		datum.Sum, datum.Min, datum.Max = 1, 1, 1
		c.send(simWatchedQueue, simDraft{})
	} else {
		c.do(simCommand(sqs.ReceiveMessage{Queue: simQueueKey(simWatchedQueue), MaxMessages: 10, VisibilityTimeout: time.Hour, Short: true}))
	}
	if phase != simSilent {
		c.do(simCommand(cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: simAccount, Data: []metricdata.Datum{datum}}, Retention: time.Hour}))
	}
}

// setState sets the state of an alarm at about the end of the minute, to race with the evaluator.
func (s *simAlarms) setState(c *simClient) {
	key, state := oneOf(c.random, s.alarms...).Key, oneOf(c.random, cloudwatch.StateOK, cloudwatch.StateAlarm, cloudwatch.StateInsufficientData)
	time.Sleep(simMinute/2 + between(c.random, -s.w.plan.syncLatency, 2*s.w.plan.latency+s.w.plan.syncLatency))
	c.do(func(ctx context.Context, n *Node, entries []history.Operation) error {
		a, err := simDo[cloudwatch.Alarm](ctx, n, entries, cloudwatch.GetAlarm{Key: key})
		if err != nil {
			return err
		}
		t := cloudwatch.Transition{Key: key, Revision: a.Revision, Status: cloudwatch.Status{Value: state, Reason: fmt.Sprint("client ", c.process)}}
		t.Notification = alarmtext.Notification(n.Settings().ARNs(), &a, t.Status, n.Now())
		return simCommand(cloudwatch.SetAlarmState{Transition: t})(ctx, n, entries)
	})
}

// settle checks that every alarm can fire and then recover. All faults must have ended.
func (s *simAlarms) settle() {
	c := s.load.newClient()
	for _, goal := range []struct {
		phase simPhase
		state cloudwatch.StateValue
	}{{simBreaching, cloudwatch.StateAlarm}, {simHealthy, cloudwatch.StateOK}} {
		began := s.w.now()
		s.w.await(fmt.Sprint("the state ", goal.state, " of all alarms"), 10*simMinute, func() error {
			s.act(c, goal.phase)
			time.Sleep(simMinute / 2)
			var alarms []*cloudwatch.Alarm
			c.retry(simView(func(v raftfsm.View) { alarms = cloudwatch.Alarms(v) }))
			if len(alarms) != len(s.alarms) {
				return fmt.Errorf("read %d of %d alarms", len(alarms), len(s.alarms))
			}
			if i := slices.IndexFunc(alarms, func(a *cloudwatch.Alarm) bool { return a.Status.Value != goal.state }); i >= 0 {
				return fmt.Errorf("%s is %s", alarms[i].Name, alarms[i].Status.Value)
			}
			return nil
		})
		s.w.measure("minutes until all alarms are "+string(goal.state), int64((s.w.now()-began)/simMinute))
	}
}

// simNotice is an alarm transition, reduced to the fields that the history and the notification share.
type simNotice struct {
	AlarmName                    string
	OldStateValue, NewStateValue cloudwatch.StateValue
	NewStateReason               string
}

// simTransitions returns the alarm transitions in the history, oldest first. It returns an error unless simPagerQueue
// holds exactly one notification for each.
func simTransitions(v raftfsm.View) (transitions []cloudwatch.HistoryItem, _ error) {
	var notified []simNotice
	for m := range v.Queues().PeekAll(simQueueKey(simPagerQueue), v.Now()) {
		fetch, _ := v.Body(m.Body, m.Copy)
		stored, err := fetch()
		content, _ := sqs.ParseContent(stored)
		var notice simNotice
		if err := cmp.Or(err, json.Unmarshal(content.Body, &notice)); err != nil {
			return nil, fmt.Errorf("notification: %w", err)
		}
		notified = append(notified, notice)
	}
	page := cloudwatch.History(v, cloudwatch.ListHistory{Account: simAccount, Ascending: true, Limit: math.MaxInt})
	for _, item := range page.Items {
		if item.Event != cloudwatch.StateChanged {
			continue
		}
		want := simNotice{item.Name, item.Old.Value, item.New.Value, item.New.Reason}
		if i := len(transitions); i == len(notified) || notified[i] != want {
			return nil, fmt.Errorf("notification: got %+v, want %+v", notified[i:min(i+1, len(notified))], want)
		}
		transitions = append(transitions, item)
	}
	if extra := notified[len(transitions):]; len(extra) > 0 {
		return nil, fmt.Errorf("notification: got %+v without a transition", extra[0])
	}
	return transitions, nil
}

// check verifies all alarm transitions of the run. Clock skew can shift cluster time and thus the minute boundaries, so
// if skewed is set, the transitions are not compared with the expected metric values.
func (s *simAlarms) check(skewed bool) {
	if len(s.alarms) == 0 {
		return
	}
	s.settle()
	var transitions []cloudwatch.HistoryItem
	var truth *simMetricTruth
	var err error
	s.w.locked(func() {
		s.w.raft.checkDigests()
		s.w.raft.reference.View(func(v raftfsm.View) { transitions, err = simTransitions(v) })
		truth = newSimMetricTruth(s.w.raft.committed)
	})
	if err != nil {
		s.w.failf("%v", err)
	}
	if !skewed {
		s.checkEmptyMinutes(truth)
	}
	evaluated := map[cloudwatch.Key]time.Time{}
	for _, t := range transitions {
		if t.New.ReasonData == "" {
			s.w.reach("alarm state set by a client")
			continue
		}
		var data struct{ EvaluatedDatapoints []struct{ Timestamp string } }
		_ = json.Unmarshal([]byte(t.New.ReasonData), &data)
		start, _ := time.Parse("2006-01-02T15:04:05.000-0700", data.EvaluatedDatapoints[0].Timestamp)
		if !start.After(evaluated[t.Key]) {
			s.w.failf("stale-transition: %s changes to %s for the period at %v, after one for %v", t.Name, t.New.Value, start, evaluated[t.Key])
		}
		evaluated[t.Key] = start
		s.w.reach(fmt.Sprint("alarm transition to ", t.New.Value))
		if skewed {
			continue
		}
		a := s.alarms[slices.IndexFunc(s.alarms, func(a cloudwatch.PutAlarm) bool { return a.Key == t.Key })]
		possible := truth.possibleStates(&a.Config, start)
		if !possible[t.New.Value] {
			s.w.failf("false-alarm: %s changes to %s for the period at %v, but its metric allows only %v: %s", t.Name, t.New.Value, start.Sub(s.w.began), possible, t.New.Reason)
		}
		if len(possible) == 1 {
			s.w.reach("alarm transition to the only state that its metric allows")
		}
	}
}

// simEmptyMinute is a minute in which, as a node claims to know, the custom metric has no data.
type simEmptyMinute struct {
	node  string
	start time.Time
}

// noteEmptyMinutes asks every node about the previous minute. A transition would reveal a wrong answer only if that node
// happened to lead, and a crash erases the evidence.
func (s *simAlarms) noteEmptyMinutes() {
	alarm := simAlarm(simCustom, 1, cloudwatch.TreatAsMissing)
	query, err := metricquery.CompileAlarm(alarm.Config.Queries())
	if err != nil {
		s.w.failf("%v", err)
	}
	for _, p := range s.w.running() {
		end := metricstore.MinuteOf(p.node.Now(), simMinute)
		if query.Evaluate(p.node.MetricStore(), simAccount, end, 1)[0].State == metricquery.Missing {
			s.empty = append(s.empty, simEmptyMinute{p.name, time.UnixMilli(int64((end - 1).Start(simMinute)))})
		}
	}
}

func (s *simAlarms) checkEmptyMinutes(truth *simMetricTruth) {
	for _, m := range s.empty {
		if !truth.custom(m.start, m.start.Add(simMinute)).missing {
			s.w.failf("false-alarm: %s has no data and no gap in the minute at %v, in which the custom metric was put", m.node, m.start.Sub(s.w.began))
		}
		s.w.reach("minute known to have no custom metric")
	}
}
