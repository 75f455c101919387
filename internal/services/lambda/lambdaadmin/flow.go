package lambdaadmin

import (
	"cmp"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

type timedStats struct {
	stats statsByUUID // nil if the leader did not respond, which the finding mapping-not-examined reports
	at    sqs.Time
}

// addFlow adds the configured functions, and the mappings as arrows.
func (s *service) addFlow(b *flow.Builder, _ *trouble.Facts) {
	traffic := s.addMappings(b, s.mappings())
	for name := range configuredFunctions(s.node.Settings()) {
		b.AddBox(flow.Box{Subject: b.Function(name), Traffic: traffic[b.Function(name)]})
	}
}

// addMappings adds the arrows, and returns the traffic that they bring to each function.
func (s *service) addMappings(b *flow.Builder, mappings []lambda.Mapping) map[trouble.Subject]flow.Traffic {
	latest := cmp.Or(s.latestStats.Load(), &timedStats{})
	traffic := map[trouble.Subject]flow.Traffic{}
	for _, m := range mappings {
		function, active := b.Function(m.Function), m.Enabled && m.Status != lambda.Deleting
		arrow := flow.Arrow{From: queueSubject(m), To: function, Off: !active}
		if active {
			arrow.Problem = mappingProblem(&m, latest.stats[m.UUID])
		}
		b.AddArrow(arrow)
		if latest.stats != nil {
			traffic[function] = flow.Traffic{Name: "queue messages", Total: traffic[function].Total + latest.stats[m.UUID].Invoked, At: latest.at}
		}
	}
	return traffic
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
