package nemesis

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

func deal(t *testing.T, seed uint64, length time.Duration) []Step {
	t.Helper()
	plan, err := NewPlan(PlanOptions{Seed: seed, Faults: []string{"all", "kill"}, Length: length})
	testenv.Must(t, err)
	return plan.Steps
}

func TestPlanDealsWholeDecks(t *testing.T) {
	cards := len(Catalogue())
	roles := map[string][]Role{}
	for deck := range slices.Chunk(deal(t, 1, time.Hour)[:3*cards], cards) {
		seen := map[string]bool{}
		for _, s := range deck {
			f, err := s.fault()
			testenv.Must(t, err)
			if seen[s.Fault] || s.Hold < f.shortest {
				t.Errorf("%+v comes twice in a deck, or is too short", s)
			}
			seen[s.Fault], roles[s.Fault] = true, append(roles[s.Fault], s.Role)
		}
	}
	for _, f := range Catalogue() {
		for _, role := range f.roles {
			if !slices.Contains(roles[f.Name], role) {
				t.Errorf("%s never has the role %s", f.Name, role)
			}
		}
	}
}

func TestPlanFollowsFromTheSeed(t *testing.T) {
	steps := deal(t, 1, time.Hour)
	if !slices.Equal(steps, deal(t, 1, 2*time.Hour)[:len(steps)]) {
		t.Error("a longer plan begins differently")
	}
	if slices.EqualFunc(steps[:10], deal(t, 2, time.Hour)[:10], func(a, b Step) bool { return a.Fault == b.Fault }) {
		t.Error("another seed deals the same faults")
	}
	text, err := json.Marshal(steps)
	testenv.Must(t, err)
	var read []Step
	testenv.Must(t, json.Unmarshal(text, &read))
	if !slices.Equal(read, steps) {
		t.Error("the plan does not survive JSON")
	}
}

func TestSelect(t *testing.T) {
	got, err := Select([]string{"load", " kill ", "backlog"})
	testenv.Must(t, err)
	if want := []string{"kill", "connection-flood", "poll-flood", "slow-consumers", "backlog"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := Select([]string{"kill", "kil"}); err == nil {
		t.Error("an unknown name was taken")
	}
}
