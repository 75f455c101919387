package lambdaadmin

import (
	"context"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// addFlow adds the configured functions, and the mappings as arrows.
func (s *service) addFlow(b *flow.Builder, _ *trouble.Facts) {
	mappings, invoked := s.mappings(), map[trouble.Subject]uint64{}
	stats, _ := s.statsOf(context.Background(), mappings) // the finding mapping-not-examined reports a failure
	for _, m := range mappings {
		function, active := b.Function(m.Function), m.Enabled && m.Status != lambda.Deleting
		arrow := flow.Arrow{From: queueSubject(m), To: function, Off: !active}
		if active {
			arrow.Problem = mappingProblem(&m, stats[m.UUID])
		}
		b.AddArrow(arrow)
		invoked[function] += stats[m.UUID].Invoked
	}
	for name := range configuredFunctions(s.node.Settings()) {
		box := flow.Box{Subject: b.Function(name)}
		if total, mapped := invoked[box.Subject]; mapped && stats != nil {
			box.Traffic = flow.Traffic{Name: "queue messages", Total: total}
		}
		b.AddBox(box)
	}
}

func mappingProblem(m *lambda.Mapping, stats lambdaworker.MappingStats) string {
	switch {
	case m.Paused:
		return flow.Paused
	case stats.Stall == lambdaworker.StallNoURL:
		return flow.Missing
	case stats.Stall == lambdaworker.StallNoQueue:
		return "no queue"
	case stats.Stall != "":
		return string(stats.Stall)
	case stats.Failing:
		return flow.Failing
	}
	return ""
}
