package datacmd

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster/recovery"
	"holdfast.internal/cluster/store"
)

func TestRecoverWarnsOfRevocationsIfWritesMayBeMissing(t *testing.T) {
	for _, tt := range []struct {
		loss recovery.Loss
		want bool
	}{
		{recovery.Loss{Unseen: []string{"n2", "n3"}}, true},
		{recovery.Loss{Entries: 1}, true},
		{recovery.Loss{Bodies: 1}, false},
		{recovery.Loss{}, false},
	} {
		if text := strings.Join(lossLines(tt.loss, time.Time{}), "\n"); strings.Contains(text, "are valid again") != tt.want {
			t.Errorf("%+v: got %q", tt.loss, text)
		}
	}
}

func TestFailoverNamesTheMasterKey(t *testing.T) {
	r := recoverReport{Outcome: recoverDone, Dirs: []shownDir{{}}, needs: store.StartNeeds{MasterKey: "5062"}}
	r.noteFence(store.Identity{Supersedes: []string{"old"}})
	if got := r.conclusion(); !strings.Contains(got, "cluster old stop serving") || !strings.Contains(got, "master key 5062") {
		t.Errorf("got %q, want the fence and the master key", got)
	}
}
