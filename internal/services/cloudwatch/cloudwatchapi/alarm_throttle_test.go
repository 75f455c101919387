package cloudwatchapi_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/testutil/testenv"
)

func TestAlarmNotifiesWhileSendsAreThrottled(t *testing.T) {
	input := func(comparison string) string {
		return alarmInput("a", `"MetricName":"ApproximateNumberOfMessagesVisible","Dimensions":[{"Name":"QueueName","Value":"t"}]`,
			`"AlarmActions":["`+topicPrefix+`t"],"Threshold":100,"ComparisonOperator":"`+comparison+`"`)
	}
	for reason, exhaust := range map[string]func(*cluster.Config){
		cluster.HeldForMemory: func(c *cluster.Config) { c.Memory = 1 },
		cluster.HeldForDisk:   func(c *cluster.Config) { c.DiskReserve = 1 << 60 },
	} {
		t.Run(reason, func(t *testing.T) {
			dir := t.TempDir()
			configure := func(c *cluster.Config) { c.DataDir, c.Seed.TestMode, c.Seed.Minute = dir, true, time.Second }
			f := start(t, configure)
			f.subscribeQueue()
			f.expect("PutMetricAlarm", input("GreaterThanThreshold"), "")
			testenv.Must(t, f.node.Close())

			runtime.GC() // the node reads the heap size measured by the last collection
			f = start(t, configure, exhaust)
			throttled := func() bool { return slices.Contains(f.node.Status().Held, reason) }
			f.await("throttling", throttled)
			f.expect("PutMetricAlarm", input("LessThanThreshold"), "")
			f.await("ALARM", func() bool { return len(f.describe("DescribeAlarms", `{"StateValue":"ALARM"}`).MetricAlarms) > 0 })
			if got := f.notifications(); len(got) != 1 || !strings.HasPrefix(got[0].Subject, "ALARM") || !throttled() {
				t.Errorf("got %+v with throttling for %v, want one notification with throttling", got, f.node.Status().Held)
			}
		})
	}
}

// await polls a condition. Its deadline only keeps a failing test from hanging.
func (f *fixture) await(what string, condition func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !condition(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.t.Fatalf("timed out waiting for %s", what)
		}
	}
}
