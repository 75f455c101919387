package metricquery

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

func threeQueues() *history {
	h := newHistory(10)
	foreign := reading("foreign", 100)
	foreign.Account = "222222222222"
	h.add(reading("a", 1), reading("b", 2), reading("idle", 0), foreign)
	h.add(reading("a", 3), reading("b", 6), reading("idle", 0), foreign)
	return h
}

func TestSearch(t *testing.T) {
	h := threeQueues()
	for query, want := range map[string][2]string{
		`{"AWS/SQS","QueueName"} MetricName="A"`:                                 {"a; b; idle", "1 3; 2 6; 0 0"},
		`{"AWS/SQS","QueueName"} MetricName="A" "QueueName"="b"`:                 {"b", "2 6"},
		`{"AWS/SQS","QueueName"} MetricName="A" "QueueName"=("b" OR "a" OR "b")`: {"a; b", "1 3; 2 6"},
		`Namespace="AWS/SQS" MetricName="A" "QueueName"`:                         {"a; b; idle", "1 3; 2 6; 0 0"},
		` {AWS/SQS, QueueName}, ("A" OR "B") AND "a" `:                           {"a A; a B", "1 3; 0 0"},
		`{"AWS/SQS"} MetricName="A"`:                                             {"e", ""},
		`MetricName="A" QueueName="it\'s \"a\""`:                                 {"e", ""},
		`MetricName="A" QueueName=""`:                                            {"e", ""},
	} {
		results := evaluate(t, h.request(), lookupOf("REMOVE_EMPTY(SEARCH('"+query+"', 'Sum', 60))"))
		if got := [2]string{labels(results), formatAll(results)}; got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}

// Grafana splits the label at "|&|", so the separator must be present even if the search matches nothing.
func TestSearchWithGrafanaLabel(t *testing.T) {
	for name, want := range map[string]string{"A": "a|&|a; b|&|b; idle|&|idle", "None": "e|&|"} {
		q := lookupOf(`REMOVE_EMPTY(SEARCH('{"AWS/SQS","QueueName"} MetricName="` + name + `"', 'Sum', 60))`)
		q.Label = "${LABEL}|&|${PROP('Dim.QueueName')}"
		if got := labels(evaluate(t, threeQueues().request(), q)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSelect(t *testing.T) {
	h := threeQueues()
	for text, want := range map[string]string{
		`SELECT MAX("A") FROM "AWS/SQS" WHERE QueueName = 'a'`:           "1 3",
		`select sum(A) from schema("AWS/SQS", QueueName)`:                "3 9",
		`SELECT AVG(A) FROM "AWS/SQS"`:                                   "1 3",
		`SELECT COUNT(A) FROM "AWS/SQS"`:                                 "3 3",
		`SELECT MIN(A) FROM "AWS/SQS"`:                                   "0 0",
		`SELECT MAX(A) FROM SCHEMA("AWS/SQS")`:                           "? ?",
		`SELECT MAX(A) FROM "AWS/SQS" WHERE QueueName = 'a' AND X = 'y'`: "? ?",
		`SUM(SEARCH('MetricName="A"', 'Sum'))`:                           "3 9",
		`SUM(SEARCH('MetricName="A"', 'Sum', 120))`:                      "12",
	} {
		if got := formatAll(evaluate(t, h.request(), lookupOf(text))); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestLookupsAmongManyQueues(t *testing.T) {
	const queues = 10_000
	h := newHistory(1000)
	var readings []metricstore.Reading
	for i := range queues {
		readings = append(readings, reading(fmt.Sprint("q", i), 1))
	}
	h.add(readings...)
	h.add(readings...)

	// Most queues have data only for the last minute, so a total for an earlier minute would be too low.
	all := lookupOf(`SELECT SUM(A) FROM "AWS/SQS"`)
	if got := evaluate(t, h.request(), all)[0]; format(got.Points) != "? 10000" || !got.NotRetained {
		t.Errorf("SELECT: got %s, %+v", format(got.Points), got.Notes)
	}
	search := lookupOf(`SEARCH('MetricName="A"', 'Sum')`)
	if got := evaluate(t, h.request(), search); len(got) != MaxSearchResults || !got[0].Truncated {
		t.Errorf("SEARCH: got %d results, %+v", len(got), got[0].Notes)
	}

	repeated := func(q metricdata.Query) []metricdata.Query {
		return repeatQuery(MaxQueries, func(id string, _ int) metricdata.Query { q.ID = id; return q })
	}
	named := lookupOf(`SEARCH('MetricName="A" QueueName=("q7" OR "q9999")', 'Sum')`)
	if got := evaluate(t, h.request(), repeated(named)...); len(got) != 2*MaxQueries {
		t.Errorf("searches for two queues: got %d results", len(got))
	}
	for _, q := range []metricdata.Query{all, search, lookupOf(`SEARCH('"nothing"', 'Sum')`)} {
		_, err := try(h.request(), repeated(q)...)
		wantRejection(t, q.Expression, err, "exceed the limit")
	}
}

func TestUnitsAndTermsCountAsOperations(t *testing.T) {
	h := newHistory(1)
	var data []metricstore.Datum
	for i := range 10 {
		for unit := range 20 {
			m := metricstore.Metric{Account: account, Namespace: "shop", Name: "A", Dimensions: []metricstore.Dimension{{Name: "D", Value: fmt.Sprint(i)}}}
			data = append(data, metricstore.Datum{Metric: m, Unit: fmt.Sprint(unit), Minute: epoch, Stats: metricstore.Stats{Count: 1}})
		}
	}
	h.store.Put(1, epoch, data)
	h.addSample(metricstore.Sample{Index: 1}, 0)
	for _, text := range []string{
		`SELECT SUM(A) FROM shop`,
		`SEARCH('"A"', 'Sum')`,
		`SEARCH('` + strings.Repeat(`"D" `, 400) + `"nothing"', 'Sum')`,
	} {
		_, err := try(h.request(), repeatQuery(MaxQueries, func(id string, _ int) metricdata.Query {
			q := lookupOf(text)
			q.ID = id
			return q
		})...)
		wantRejection(t, text, err, "50000 operations")
	}
}
