package lambdaworker

import (
	"context"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
)

// The columns of a function's metric series. Nodes exchange these indexes, so add new columns at the end.
const (
	invocationsColumn = iota
	errorsColumn
	throttlesColumn
)

var functionSchema = &metricstore.Schema{
	Name: "functions", Dimensions: []string{"FunctionName"}, Keep: 100, MaxBytes: 2 << 20,
	Columns: []metricstore.Column{
		invocationsColumn: {Namespace: "AWS/Lambda", Name: "Invocations", Unit: "Count", Kind: metricstore.Increment},
		errorsColumn:      {Namespace: "AWS/Lambda", Name: "Errors", Unit: "Count", Kind: metricstore.Increment},
		throttlesColumn:   {Namespace: "AWS/Lambda", Name: "Throttles", Unit: "Count", Kind: metricstore.Increment},
	},
}

// Metrics returns the metrics of the calls that event source mappings make. A function has a series
// in each account that has a mapping for it.
func Metrics() metricrecorder.Part {
	return metricrecorder.Part{Sources: []metricrecorder.Source{{Schema: functionSchema, Read: readFunctions, TakeLocal: takeCalls}}}
}

type functionKey struct{ account, name string }

type callKey struct {
	functionKey
	column int
}

func readFunctions(_ context.Context, node metricrecorder.Node) (readings []metricstore.Reading, _ error) {
	var mappings []lambda.Mapping
	node.Machine.View(func(v raftfsm.View) { mappings = lambda.Mappings(v) })
	seen := map[functionKey]bool{}
	for _, m := range mappings {
		c := config{Mapping: m}
		if key := (functionKey{m.Account, c.functionName()}); !seen[key] {
			seen[key] = true
			values := make([]uint64, len(functionSchema.Columns))
			readings = append(readings, metricstore.Reading{Account: key.account, Dimensions: []string{key.name}, Values: values})
		}
	}
	return readings, nil
}

// countCall records a finished call in the CloudWatch metrics. As in AWS, a throttled call is not an invocation. An
// unreachable function counts as one that failed to start, so that an alarm on Errors fires.
func (p *Poller) countCall(c *config, outcome delivery.InvokeOutcome) {
	function := functionKey{c.Account, c.functionName()}
	p.mu.Lock()
	defer p.mu.Unlock()
	if outcome == delivery.Throttled {
		p.recentCalls[callKey{function, throttlesColumn}]++
		return
	}
	p.recentCalls[callKey{function, invocationsColumn}]++
	if outcome != delivery.Succeeded {
		p.recentCalls[callKey{function, errorsColumn}]++
	}
}

func takeCalls(node metricrecorder.Node) (counts []metricrecorder.Count) {
	p, ok := worker.Find[*Poller](node.Workers)
	if !ok {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for key, n := range p.recentCalls {
		counts = append(counts, metricrecorder.Count{Account: key.account, Dimensions: []string{key.name}, Column: key.column, Value: n})
	}
	clear(p.recentCalls)
	return counts
}
