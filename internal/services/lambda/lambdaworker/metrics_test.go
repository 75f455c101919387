package lambdaworker_test

import (
	"context"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
)

func TestCallsAreCountedOnceByOutcome(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		outcomes := []delivery.InvokeOutcome{delivery.Throttled, delivery.NotReached, delivery.Failed, delivery.Succeeded}
		q := l.CreateQueue("q", 30, 5)
		f := l.AddFunction("f", func(_ context.Context, c call) result { return result{Outcome: outcomes[c.Number-1]} })
		q.Send("a")
		q.Map(f, lambda.Config{})
		time.Sleep(5 * time.Minute)

		source := lambdaworker.Metrics().Sources[0]
		node := metricrecorder.Node{Machine: l.Machine, Workers: []worker.Worker{l.Poller}}
		readings, _ := source.Read(t.Context(), node)
		expect(t, "functions", len(readings), 1)
		sums := map[string]uint64{}
		for _, c := range source.TakeLocal(node) {
			expect(t, "series", c.Account+" "+c.Dimensions[0], readings[0].Account+" f")
			sums[source.Schema.Columns[c.Column].Name] += c.Value
		}
		expect(t, "invocations, errors, throttles", [3]uint64{sums["Invocations"], sums["Errors"], sums["Throttles"]}, [3]uint64{3, 2, 1})
		expect(t, "counts taken twice", len(source.TakeLocal(node)), 0)
	})
}
