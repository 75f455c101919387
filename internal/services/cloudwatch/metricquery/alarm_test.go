package metricquery

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

func compileAlarm(t *testing.T, queries ...metricdata.Query) *Alarm {
	t.Helper()
	a, err := CompileAlarm(queries)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestAlarmWindowEndsAtAnyMinute(t *testing.T) {
	h := historyOf("1 2 3 4 5 6 7")
	a := compileAlarm(t, statOf("m", "A", sum, 180), returned(expressionOf("e", "FILL(m,0)")))
	for end, want := range map[metricstore.Minute]string{6: "? 6 15", 7: "? 9 18", 8: "? 12 ?"} {
		if got := format(a.Evaluate(h.store, account, epoch+end, 3)); got != want {
			t.Errorf("before minute %d: got %s, want %s", end, got, want)
		}
	}
	if got := a.Period(); got != 180 {
		t.Errorf("got period %d, want 180", got)
	}
}

func TestAlarmDoesNotTrustWhatClientsSee(t *testing.T) {
	late := newHistory(1)
	late.add(reading("q", 1))
	late.addSample(metricstore.Sample{Late: true}, 0, reading("q", 2))
	for text, c := range map[string]struct {
		history       *history
		client, alarm string
	}{
		"m1":         {late, "1 2", "1 ?"},
		"m2/MAX(m1)": {historyOf("2 ?", "4 4"), "2 2", "? ?"},
	} {
		h := c.history
		client := formatAll(evaluate(t, h.request(), withInputs(text)...))
		alarm := format(compileAlarm(t, withInputs(text)...).Evaluate(h.store, account, h.now, 2))
		if client != c.client || alarm != c.alarm {
			t.Errorf("%s: got %s for a client and %s for an alarm, want %s and %s", text, client, alarm, c.client, c.alarm)
		}
	}
}

// A node's first sample after a restart is late, so nearly every gap in the history ends with a late sample.
func TestLateSampleDoesNotHideTheOtherMinutesOfItsPeriod(t *testing.T) {
	for minutes, omitted := range map[int]int{15: 1, 300: metricstore.CoarsePeriod} {
		h := newHistory(1)
		for i := range minutes {
			if i == 7 {
				h.addSample(metricstore.Sample{Late: true}, 0, reading("q", 1000))
			} else {
				h.add(reading("q", 2))
			}
		}
		got := compileAlarm(t, returned(statOf("m", "A", maximum, minutes*60))).Evaluate(h.store, account, h.now, 1)[0]
		if want := (Point{Unknown, 2, float64(minutes - omitted)}); got != want {
			t.Errorf("%d minutes: got %+v, want %+v", minutes, got, want)
		}
	}
}

func TestAlarmOnTheGrowthOfADeadLetterQueue(t *testing.T) {
	h := historyOf("0 0 0 0 0 0", "0 0 0 0 0 6")
	a := compileAlarm(t, statOf("m1", "A", maximum, 120), statOf("m2", "B", maximum, 120), returned(expressionOf("e", "RATE(m1+m2)")))
	if got, want := format(a.Evaluate(h.store, account, h.now, 3)), "- 0 0.05"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAlarmKnowsTheStateVersionThatItNeeds(t *testing.T) {
	for text, want := range map[string]uint32{"-FILL(m1,REPEAT)+SUM(m2)": 0, "m1+RATE(m2)": 6, "m1^2": 6, "FILL(m1,LINEAR)": 6} {
		if got := compileAlarm(t, withInputs(text)...).Since(); got != want {
			t.Errorf("%s: got %d, want %d", text, got, want)
		}
	}
}

func TestRejectedAlarms(t *testing.T) {
	m1 := statOf("m1", "A", sum, 60)
	for want, queries := range map[string][]metricdata.Query{
		"SEARCH in alarms":    withInputs(`SUM(SEARCH('"A"', 'Sum', 60))`),
		"SELECT in alarms":    {lookupOf(`SELECT MAX(A) FROM "AWS/SQS"`)},
		"matches no metric":   withInputs(`m1+SUM(METRICS("typo"))`),
		"single time series":  withInputs("METRICS()"),
		"must be a single":    withInputs("MAX(m1)"),
		"Two arrays":          append(withInputs("m1"), expressionOf("unused", "[m1]+[m2]")),
		"500 operations":      withInputs(strings.Repeat("m1+", 300) + "1"),
		"Exactly one element": {m1},
		"Exactly one":         append(withInputs("m1"), returned(statOf("m4", "A", sum, 60))),
		"the same period":     {returned(m1), statOf("m2", "A", sum, 300)},
		"10, 20, 30":          {returned(statOf("m1", "A", sum, 5))},
		"at most 10 metrics":  repeatQuery(11, func(id string, _ int) metricdata.Query { return statOf(id, "A", sum, 60) }),
		"10 expressions":      repeatQuery(11, func(id string, _ int) metricdata.Query { return expressionOf(id, "1") }),
	} {
		_, err := CompileAlarm(queries)
		wantRejection(t, want, err, want)
	}
}
