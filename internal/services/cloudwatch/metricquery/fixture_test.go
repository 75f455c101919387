package metricquery

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

const (
	account = "111111111111"
	// epoch is the first recorded minute. It is aligned to a block of the metric store.
	epoch metricstore.Minute = 30_000_000
)

// history is a metric store that records three metrics, A, B and C, for each queue.
type history struct {
	store  *metricstore.Store
	schema *metricstore.Schema
	now    metricstore.Minute
}

func newHistory(keep int) *history { return newHistoryOfKind(keep, metricstore.Gauge) }

// newHistoryOfKind returns a history of the given metric kind. Only size metrics use the extra count columns.
func newHistoryOfKind(keep int, kind metricstore.Kind) *history {
	schema := &metricstore.Schema{Name: "queues", Dimensions: []string{"QueueName"}, Keep: keep}
	for i, name := range []string{"A", "B", "C"} {
		schema.Columns = append(schema.Columns, metricstore.Column{Namespace: "AWS/SQS", Name: name, Unit: "Count", Kind: kind, Count: 3 + i})
	}
	schema.Columns = append(schema.Columns, slices.Repeat([]metricstore.Column{{Kind: metricstore.Increment}}, 3)...)
	return &history{metricstore.New(schema), schema, epoch}
}

func reading(queue string, a uint64) metricstore.Reading {
	return metricstore.Reading{Account: account, Dimensions: []string{queue}, Backlog: a, Values: []uint64{a, 0, 0, 0, 0, 0}}
}

// add records the readings for the current minute and advances to the next.
func (h *history) add(readings ...metricstore.Reading) {
	h.addSample(metricstore.Sample{}, 0, readings...)
}

func (h *history) addSample(s metricstore.Sample, unknown uint32, readings ...metricstore.Reading) {
	s.Minute, s.Batches = h.now, []metricstore.Batch{{Schema: h.schema, Readings: slices.Values(readings), Unknown: unknown}}
	h.store.Add(s)
	h.now++
}

// historyOf records metrics A, B and C of the queue "q". Each column lists values; "-" is missing, "?" unknown.
func historyOf(columns ...string) *history {
	h := newHistoryOfKind(10, metricstore.SizeIncrement) // this kind of metric can have missing points
	for i := range strings.Fields(columns[0]) {
		r, unknown := reading("q", 0), uint32(0)
		for c, column := range columns {
			switch cell := strings.Fields(column)[i]; cell {
			case "-":
			case "?":
				unknown |= 1 << c
			default:
				r.Values[c], _ = strconv.ParseUint(cell, 10, 64)
				r.Values[3+c] = 1
			}
		}
		h.addSample(metricstore.Sample{}, unknown, r)
	}
	return h
}

// format writes a missing point as "-" and an unknown one as "?".
func format(points []Point) string {
	var cells []string
	for _, p := range points {
		cells = append(cells, [...]string{Missing: "-", Present: strconv.FormatFloat(p.Value, 'g', -1, 64), Unknown: "?"}[p.State])
	}
	return strings.Join(cells, " ")
}

func statOf(id, name, stat string, period int) metricdata.Query {
	metric := metricdata.Metric{Namespace: "AWS/SQS", Name: name, Dimensions: []metricdata.Dimension{{Name: "QueueName", Value: "q"}}}
	return metricdata.Query{ID: id, MetricStat: &metricdata.MetricStat{Metric: metric, Period: period, Stat: stat}}
}

func returned(q metricdata.Query) metricdata.Query {
	q.ReturnData = true
	return q
}

func expressionOf(id, text string) metricdata.Query {
	return metricdata.Query{ID: id, Expression: text}
}

// withInputs returns the hidden queries m1, m2 and m3 for metrics A, B and C, and the expression as query "e".
func withInputs(text string) []metricdata.Query {
	return []metricdata.Query{statOf("m1", "A", sum, 60), statOf("m2", "B", sum, 60), statOf("m3", "C", sum, 60), returned(expressionOf("e", text))}
}

func lookupOf(text string) metricdata.Query {
	return metricdata.Query{ID: "e", Expression: text, Period: 60, ReturnData: true}
}

func (h *history) request() Request {
	return Request{Store: h.store, Account: account, Region: "eu-west-1", Range: Range{epoch, h.now, h.now}}
}

func try(r Request, queries ...metricdata.Query) ([]Result, error) {
	p, err := Compile(queries)
	if err != nil {
		return nil, err
	}
	return p.Evaluate(r)
}

func evaluate(t *testing.T, r Request, queries ...metricdata.Query) []Result {
	t.Helper()
	results, err := try(r, queries...)
	if err != nil {
		t.Fatal(err)
	}
	return results
}

func formatAll(results []Result) string {
	var all []string
	for _, r := range results {
		all = append(all, format(r.Points))
	}
	return strings.Join(all, "; ")
}

func labels(results []Result) string {
	var all []string
	for _, r := range results {
		all = append(all, r.Label)
	}
	return strings.Join(all, "; ")
}

func wantRejection(t *testing.T, what string, err error, text string) {
	t.Helper()
	if rejection, ok := errors.AsType[*Error](err); !ok || !strings.Contains(rejection.Message, text) {
		t.Errorf("%.80s: got %v, want a rejection with %q", what, err, text)
	}
}
