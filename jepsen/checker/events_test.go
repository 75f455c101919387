package checker_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// checkInTurn checks a sequential history. It expects a violation of property whose text contains words, or no
// violation if words is empty.
func checkInTurn(t *testing.T, name string, operations []history.Operation, property, words string) {
	t.Helper()
	for i := range operations {
		o := &operations[i]
		o.ID, o.Call, o.Return = int64(i), time.Duration(2*i+1)*time.Second, time.Duration(2*i+2)*time.Second
		if o.Outcome == history.Info {
			o.Return = history.Never
		}
	}
	options := checker.Options{Buses: map[string]checker.Topic{"bus": {}}, Drained: true}
	report := checker.Check(operations, options)
	if words == "" && len(report.Violations) > 0 || words != "" && (!slices.Equal(report.Broken(), []string{property}) || !strings.Contains(report.String(), words)) {
		t.Errorf("%s: got %s, want %q", name, report, words)
	}
	options.Drained = false
	if report := checker.Check(operations, options); strings.Contains(report.String(), "never") {
		t.Errorf("%s: before the drain, got %s", name, report)
	}
}

func TestBusHistories(t *testing.T) {
	rule := func(name string, from, to int) history.Operation {
		return history.Operation{Kind: history.Subscribe, Outcome: history.OK, Topic: "bus", Subscription: name, Filter: history.Filter{From: from, To: to}}
	}
	for name, tt := range map[string]struct {
		outcome history.Outcome
		queues  []string
		words   string
	}{
		"delivered":            {history.OK, []string{"all", "low"}, ""},
		"unknown, and nowhere": {history.Info, nil, ""},
		"lost":                 {history.OK, []string{"all"}, "never reached subscriber low"},
		"unknown, and partial": {history.Info, []string{"low"}, "never reached subscriber all"},
		"duplicated":           {history.OK, []string{"all", "low", "low"}, "twice"},
		"misrouted":            {history.OK, []string{"all", "low", "high"}, "to subscriber high"},
		"rejected":             {history.Fail, []string{"all"}, "was rejected"},
	} {
		operations := []history.Operation{
			rule("all", 0, 9), rule("low", 0, 2), rule("high", 2, 9),
			{Kind: history.PutEvent, Outcome: tt.outcome, Topic: "bus", Body: "b", Level: 1, MessageID: "event"},
		}
		for i, queue := range tt.queues {
			operations = append(operations, history.Operation{
				Kind: history.Collect, Outcome: history.OK, Topic: "bus", Subscription: queue, Queue: queue,
				Messages: []history.Delivery{{MessageID: fmt.Sprint(i), PublishID: "event", Body: "b"}},
			})
		}
		checkInTurn(t, name, operations, "P29-bus", tt.words)
	}
}

func TestScheduleHistories(t *testing.T) {
	create := func(body string, outcome history.Outcome, due int, every time.Duration) history.Operation {
		return history.Operation{Kind: history.CreateSchedule, Outcome: outcome, Queue: "q", Body: body, Level: due, Wait: every}
	}
	type message struct{ id, due, sent int64 } // times in seconds
	collect := func(body string, m message) history.Operation {
		return history.Operation{Kind: history.Collect, Outcome: history.OK, Queue: "q", Messages: []history.Delivery{
			{MessageID: fmt.Sprint(m.id), Body: body, PublishID: time.Unix(m.due, 0).UTC().Format(time.RFC3339), SentAt: 1000 * m.sent},
		}}
	}
	for name, tt := range map[string]struct {
		outcome  history.Outcome
		every    time.Duration
		messages []message
		words    string
	}{
		"once":                  {history.OK, 0, []message{{1, 100, 100}}, ""},
		"received again":        {history.OK, 0, []message{{1, 100, 100}, {1, 100, 100}}, ""},
		"unknown":               {history.Info, 0, nil, ""},
		"recurring":             {history.OK, time.Minute, []message{{2, 160, 161}, {1, 100, 100}, {3, 220, 220}}, ""},
		"overdue fire as one":   {history.OK, time.Minute, []message{{1, 100, 170}, {2, 220, 220}}, ""},
		"lost":                  {history.OK, 0, nil, "never delivered"},
		"duplicated":            {history.Info, 0, []message{{1, 100, 100}, {2, 100, 101}}, "twice"},
		"early":                 {history.OK, 0, []message{{1, 100, 99}}, "1s before"},
		"rejected":              {history.Fail, 0, []message{{1, 100, 100}}, "no occurrence"},
		"at another time":       {history.OK, 0, []message{{1, 100, 100}, {2, 160, 160}}, "no occurrence"},
		"an occurrence skipped": {history.OK, time.Minute, []message{{1, 100, 159}, {2, 220, 220}}, "never delivered its occurrence of 1970-01-01T00:02:40Z"},
		"stopped":               {history.Info, time.Minute, []message{{1, 100, 100}, {2, 160, 160}}, "never delivered its occurrence of 1970-01-01T00:03:40Z"},
	} {
		operations := []history.Operation{create("s", tt.outcome, 100, tt.every), create("last", history.OK, 230, 0), collect("last", message{0, 230, 230})}
		for _, m := range tt.messages {
			operations = append(operations, collect("s", m))
		}
		checkInTurn(t, name, operations, "P30-schedule", tt.words)
		if owed := checker.Unfired(operations); (owed > 0) != strings.Contains(tt.words, "never") {
			t.Errorf("%s: got %d unfired occurrences", name, owed)
		}
	}
}
