package cloudwatchworker

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const account = "000000000000"

var (
	alarmKey = cloudwatch.Key{Account: account, Name: "deep"}
	schema   = &metricstore.Schema{
		Name: "test", Dimensions: []string{"Name"}, Keep: 1,
		Columns: []metricstore.Column{{Namespace: "AWS/Test", Name: "Depth", Unit: "Count", Kind: metricstore.Gauge}},
	}
)

// testCluster has two nodes that share a state machine. Each has its own history of one gauge.
// Tests act in the middle of a minute.
type testCluster struct {
	t       *testing.T
	machine *testmachine.Machine
	a, b    *testNode
	endTerm func()

	mu            sync.Mutex
	notifications []cloudwatch.Notification // notifications proposed so far
	beforePropose func() error              // optional hook; an error fails the proposal
}

type testNode struct {
	*Evaluator
	depth atomic.Int64 // gauge value; negative if the series does not exist
	down  atomic.Bool
}

// run runs test on a cluster led by node a, whose metric history starts with ten recorded but empty minutes.
func run(t *testing.T, test func(*testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		services, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, cloudwatch.Service)
		if err != nil {
			t.Fatal(err)
		}
		machine, err := testmachine.Start(services, time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		defer machine.Close()
		c := &testCluster{t: t, machine: machine, endTerm: func() {}}
		c.do(sns.CreateTopic{Topic: sns.TopicKey{Account: account, Name: "oncall"}})
		c.a, c.b = c.startNode(), c.startNode()
		c.elect(c.a)
		time.Sleep(10*time.Minute + 30*time.Second)
		test(c)
	})
}

func (c *testCluster) startNode() *testNode {
	n, store, logger := &testNode{}, metricstore.New(schema), slog.New(slog.DiscardHandler)
	n.depth.Store(-1)
	read := func(context.Context, metricrecorder.Node) (readings []metricstore.Reading, _ error) {
		if n.down.Load() {
			return nil, context.DeadlineExceeded
		}
		if depth := n.depth.Load(); depth >= 0 {
			readings = append(readings, metricstore.Reading{Account: account, Dimensions: []string{"q"}, Values: []uint64{uint64(depth)}})
		}
		return readings, nil
	}
	recorder := metricrecorder.New(metricrecorder.Config{
		Store: store, Parts: []metricrecorder.Part{{Sources: []metricrecorder.Source{{Schema: schema, Read: read}}, Pins: Pins}},
		Node:  metricrecorder.Node{Machine: c.machine.Machine, Now: testmachine.Now},
		Ready: func() bool { return true }, Sync: func(context.Context) error { return nil }, Elapsed: testmachine.Elapsed, Logger: logger,
	})
	go recorder.Run(c.t.Context())
	n.Evaluator = New(worker.Node{
		Machine: c.machine.Machine, Propose: c.propose, Metrics: store, AwaitMinute: recorder.AwaitMinute, Now: testmachine.Now, Logger: logger,
	}).(*Evaluator)
	return n
}

func (c *testCluster) propose(ctx context.Context, command raftfsm.Command) (raftfsm.Outcome, error) {
	c.mu.Lock()
	before := c.beforePropose
	c.beforePropose = nil
	for _, t := range command.(cloudwatch.RecordTransitions).Transitions {
		c.notifications = append(c.notifications, t.Notification)
	}
	c.mu.Unlock()
	if before != nil {
		if err := before(); err != nil {
			return raftfsm.Outcome{}, err
		}
	}
	return c.machine.Commit(ctx, command)
}

// interceptOnce arranges for f to run before the next proposal.
func (c *testCluster) interceptOnce(f func() error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.beforePropose = f
}

// elect ends the current term and makes n the leader. If n is nil, there is no leader.
func (c *testCluster) elect(n *testNode) {
	c.endTerm()
	term, cancel := context.WithCancel(c.t.Context())
	if c.endTerm = cancel; n != nil {
		go n.Serve(term)
	}
	time.Sleep(10 * time.Millisecond)
}

func (c *testCluster) do(command raftfsm.Command) {
	c.t.Helper()
	outcome, err := c.machine.Execute(command)
	if err = cmp.Or(err, outcome.Err); err != nil {
		c.t.Errorf("%T: %v", command, err)
	}
}

// newConfig returns an alarm that fires when the depth exceeds 3 for one minute.
func newConfig() cloudwatch.Config {
	topic := []string{"arn:aws:sns:us-east-1:" + account + ":oncall"}
	return cloudwatch.Config{
		ActionsEnabled: true, OKActions: topic, AlarmActions: topic, EvaluationPeriods: 1, Threshold: 3, Comparison: cloudwatch.GreaterThan,
		Stat: metricdata.MetricStat{Period: 60, Stat: "Maximum", Metric: metricdata.Metric{
			Namespace: "AWS/Test", Name: "Depth", Dimensions: []metricdata.Dimension{{Name: "Name", Value: "q"}},
		}},
	}
}

func (c *testCluster) put(config cloudwatch.Config) {
	c.do(cloudwatch.PutAlarm{Key: alarmKey, Config: config})
}

func (c *testCluster) alarm() (a *cloudwatch.Alarm) {
	c.machine.View(func(v raftfsm.View) { a, _ = cloudwatch.Lookup(v, alarmKey) })
	return a
}

// play lets one minute pass for each character of depths: a digit is the gauge value, and "-" means no data. It returns
// the first letter of the alarm's state after each minute.
func (c *testCluster) play(depths string) (states string) {
	for _, depth := range depths {
		c.a.depth.Store(int64(depth - '0'))
		c.b.depth.Store(int64(depth - '0'))
		time.Sleep(time.Minute)
		states += string(c.alarm().Status.Value[0])
	}
	return states
}

func (c *testCluster) expect(depths, want string) {
	c.t.Helper()
	if got := c.play(depths); got != want {
		c.t.Errorf("depths %s: got states %s, want %s", depths, got, want)
	}
}

// expectHistory checks the alarm's history. want has the first letter of each state entered, followed by "!" if a
// notification was published.
func (c *testCluster) expectHistory(want string) {
	c.t.Helper()
	var got strings.Builder
	c.machine.View(func(v raftfsm.View) {
		for _, item := range cloudwatch.History(v, cloudwatch.ListHistory{Account: account, Ascending: true, Limit: 100}).Items {
			switch item.Event {
			case cloudwatch.StateChanged:
				fmt.Fprintf(&got, "%.1s", item.New.Value)
			case cloudwatch.ActionSucceeded:
				got.WriteString("!")
			}
		}
	})
	if got.String() != want {
		c.t.Errorf("got history %s, want %s", &got, want)
	}
}
