package cloudwatch_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

var record = flag.Bool("record", false, "write the log of TestReplayRecordedLog; only for an unreleased state version")

var (
	metric = metricdata.Metric{Namespace: "n", Name: "m", Dimensions: []metricdata.Dimension{{Name: "d", Value: "v"}}}
	stat   = metricdata.MetricStat{Metric: metric, Period: 60, Stat: "Sum", Unit: "Count"}
	// full is a PutAlarm command with every field set.
	full = cloudwatch.PutAlarm{Key: key("full"), Reason: "new", Tags: []policy.Tag{{Key: "a", Value: "1"}}, Config: cloudwatch.Config{
		Description: "d", ActionsEnabled: true, Stat: stat,
		OKActions: []string{topicARN("t")}, AlarmActions: []string{topicARN("t.fifo"), topicARN("missing")}, InsufficientDataActions: []string{topicARN("i")},
		Metrics:           []metricdata.Query{{ID: "q", MetricStat: &stat, Expression: "e", Label: "l", ReturnData: true, Period: 300, AccountID: own}},
		EvaluationPeriods: 3, DatapointsToAlarm: 2, Threshold: -1.5, Comparison: cloudwatch.LessThan, TreatMissingData: cloudwatch.TreatAsIgnore,
	}}
)

func everyCommand(t *testing.T) *machine {
	m := newMachine(t)
	m.subscribe("t")
	m.subscribe("t.fifo")
	m.Must(full)
	m.put("x", "t")
	m.put("x")
	m.Must(cloudwatch.TagAlarm{Key: full.Key, Set: []policy.Tag{{Key: "b", Value: "2"}}, Remove: []string{"a"}})
	m.Expect(cloudwatch.TagAlarm{Key: key("unknown")}, cloudwatch.NotFound)
	m.Must(cloudwatch.SetActionsEnabled{Account: own, Names: []string{"x", "unknown"}})
	transition := m.evaluate("full", alarm)
	m.record(transition, m.evaluate("x", ok), transition)
	m.Expect(cloudwatch.SetAlarmState{Transition: transition}, cloudwatch.Stale)
	m.Must(cloudwatch.SetAlarmState{Transition: m.evaluate("full", ok)})
	m.Must(cloudwatch.DeleteAlarms{Account: own, Names: []string{"x"}})
	datum := metricdata.Datum{Metric: metric, Unit: "Count", At: m.Now, Count: 2, Sum: 3, Min: 1, Max: 2}
	m.Must(cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: own, Data: []metricdata.Datum{datum}}, Retention: time.Hour})
	// Reads are never in a real log, but nodes forward them in the same encoding.
	m.Must(cloudwatch.GetAlarm{Key: full.Key})
	m.Must(cloudwatch.ListAlarms{Account: own, Names: []string{"full"}, Prefix: "f", State: ok, ActionPrefix: "arn:", Metric: &metric, After: "a", Limit: 1})
	m.Must(cloudwatch.ListHistory{Account: own, Name: "full", Type: cloudwatch.Action, Start: 1, End: m.Now, Ascending: true, After: 1, Limit: 2})
	return m
}

func TestSnapshotRestoresTheWholeState(t *testing.T) {
	m := everyCommand(t)
	if got := m.get("full").Config; !reflect.DeepEqual(got, full.Config) {
		t.Errorf("got %+v, want %+v", got, full.Config)
	}
	section := m.Section()
	restored, err := cloudwatch.Service.Restore(section, 5)
	m.View(func(v raftfsm.View) {
		if state := v.State(cloudwatch.Name); err != nil || !reflect.DeepEqual(restored, state) {
			t.Errorf("got %+v, %v; want %+v", restored, err, state)
		}
	})
	for n := range len(section) {
		if _, err := cloudwatch.Service.Restore(section[:n], 5); err == nil {
			t.Fatalf("restored the first %d of %d bytes", n, len(section))
		}
	}
}

// TestReplayRecordedLog pins the encodings and the behavior of state version 5. That version is
// released, so its file must never change.
func TestReplayRecordedLog(t *testing.T) {
	const file = "testdata/v5.log"
	if *record {
		if err := os.WriteFile(file, replay(t, everyCommand(t).Log), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var entries [][]byte
	for line := range strings.Lines(string(want)) {
		entry, err := hex.DecodeString(strings.Fields(line)[0])
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, entry)
	}
	recorded := bytes.Split(want, []byte("\n"))
	for i, line := range bytes.Split(replay(t, entries), []byte("\n")) {
		if !bytes.Equal(line, recorded[i]) {
			t.Fatalf("line %d: got\n%s\nwant\n%s", i+1, line, recorded[i])
		}
	}
}

// replay returns a line for each entry: the entry, its outcome, and a digest of the snapshot section
// and of all notifications so far.
func replay(t *testing.T, entries [][]byte) (text []byte) {
	m := emptyMachine(t)
	for _, entry := range entries {
		result := m.Replay(entry)
		text = fmt.Appendf(text, "%x %x %x\n", entry, result, sha256.Sum256(append(m.Section(), m.bodies()...)))
	}
	return text
}
