package raftguard

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestAppendThatBeginsInsideTheSnapshot(t *testing.T) {
	// The follower has a snapshot of entry 20 and the entries 21 to 25, all of term 3.
	for name, c := range map[string]struct {
		term, before, beforeTerm, last, commit uint64
		accepted                               bool
		wantLast, wantApplied                  uint64
	}{
		"repeated after a lost response": {3, 20, 3, 25, 25, true, 25, 25},
		"with more entries":              {3, 20, 3, 30, 28, true, 30, 28},
		"from before the snapshot":       {3, 10, 3, 30, 30, true, 30, 30},
		"from the first entry":           {3, 0, 0, 22, 22, true, 25, 22},
		"wholly inside":                  {3, 10, 3, 15, 25, true, 25, 20},
		"empty, with a later commit":     {4, 20, 3, 20, 25, true, 25, 20},
		"that replaces the log":          {4, 20, 3, 22, 22, true, 22, 22},
		"after another entry 20":         {4, 20, 2, 22, 22, false, 25, 20},
		"with another entry 20":          {4, 18, 3, 22, 22, false, 25, 20},
		"of a deposed leader":            {2, 10, 2, 15, 15, false, 25, 20},
		"after a gap":                    {3, 27, 3, 30, 30, false, 25, 20},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				if ok, err := f.install(20, 3, strings.NewReader("20"), 2); !ok || !f.append(3, 20, 3, 25, 20) {
					t.Fatalf("install and append: got %v, %v", ok, err)
				}
				accepted := f.append(c.term, c.before, c.beforeTerm, c.last, c.commit)
				synctest.Wait()
				if last, applied := f.raft.LastIndex(), f.fsm.reached(); accepted != c.accepted || last != c.wantLast || applied != c.wantApplied {
					t.Errorf("got accepted %v, last %d, applied %d; want %v, %d, %d", accepted, last, applied, c.accepted, c.wantLast, c.wantApplied)
				}
			})
		})
	}
}
