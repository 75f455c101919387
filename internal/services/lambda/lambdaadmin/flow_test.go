package lambdaadmin

import (
	"context"
	"testing"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/trouble/flow"
)

func TestFindingsAndMapShareOneLeaderQuery(t *testing.T) {
	queries := 0
	s := &service{leaderStats: func(_ context.Context, uuids []string) (statsByUUID, error) {
		queries++
		stats := statsByUUID{}
		for _, uuid := range uuids {
			stats[uuid] = lambdaworker.MappingStats{Invoked: 3}
		}
		return stats, nil
	}}
	mappings := []lambda.Mapping{
		{Key: lambda.Key{UUID: "enabled"}, Config: lambda.Config{Function: "f"}},
		{Key: lambda.Key{UUID: "idle"}, Config: lambda.Config{Function: "f"}},
	}
	s.problems(mappings[:1], mappings[1:], 7)
	b := flow.NewBuilder("1")
	if got := s.addMappings(b, mappings)[b.Function("f")]; got.Total != 6 || got.At != 7 || queries != 1 {
		t.Errorf("got %+v after %d queries, want a total of 6 at time 7 after one", got, queries)
	}
}
