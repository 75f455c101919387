package datacmd

import (
	"testing"

	"holdfast.internal/cluster/store"
)

func TestLateSupersedeNeverFencesTheRecoveredCluster(t *testing.T) {
	forgotten := store.Identity{RaftID: "s1/a", Unfenced: []string{"old"}}
	for name, test := range map[string]struct {
		dir     store.SurveyedDir
		allowed bool
	}{
		"standby":         {store.SurveyedDir{Identity: store.Identity{RaftID: "s1/a"}, Voters: []string{"n1/a", "n2/a", "n3/a"}}, true},
		"just recovered":  {store.SurveyedDir{Identity: forgotten, Voters: []string{"s1/a"}}, true},
		"has grown since": {store.SurveyedDir{Identity: forgotten, Voters: []string{"s1/a", "s2/a"}}, false},
		"never recovered": {store.SurveyedDir{Identity: store.Identity{RaftID: "s1/a"}, Voters: []string{"s1/a"}}, false},
	} {
		if err := checkSupersede(test.dir); (err == nil) != test.allowed {
			t.Errorf("%s: got %v, want it allowed: %t", name, err, test.allowed)
		}
	}
}
