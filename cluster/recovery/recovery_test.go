package recovery

import (
	"reflect"
	"strings"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

type folders = []store.Folder

// folder is that of one of three members.
func folder(name string, term, index uint64) store.Folder {
	return store.Folder{
		Dir: name, Identity: store.Identity{Name: name, RaftID: name + "/1", ClusterID: "c"},
		Term: term, Index: index, Voters: []string{"n1/1", "n2/1", "n3/1"},
	}
}

func TestCheck(t *testing.T) {
	n1, foreign := folder("n1", 3, 50), folder("n2", 1, 1)
	foreign.Identity.ClusterID = "other"
	recovered := foreign
	recovered.Voters = []string{"n2/1"}
	empty, begun := store.Folder{Dir: "new", Empty: true}, store.Folder{Dir: "begun", Unfinished: true}
	for name, test := range map[string]struct {
		shown   folders
		refusal string
	}{
		"the only one":                 {folders{n1}, ""},
		"one of equals":                {folders{n1, folder("n2", 3, 50), empty}, ""},
		"later term, shorter log":      {folders{n1, folder("n2", 2, 90)}, ""},
		"earlier term, longer log":     {folders{folder("n2", 2, 90), n1}, `"n1" has entry 50`},
		"two are newer":                {folders{n1, folder("n2", 3, 52), folder("n3", 3, 51)}, `"n2" has entry 52`},
		"empty":                        {folders{empty}, "no cluster data"},
		"empty beside data":            {folders{empty, n1}, `"n1" has entry`},
		"foreign":                      {folders{n1, foreign}, "only directories of the same cluster"},
		"recovered before":             {folders{recovered, n1}, `"n2" is a single-node cluster`},
		"beside one that is recovered": {folders{n1, recovered}, `"n2" is a single-node cluster`},
		"cut off":                      {folders{begun, n1}, ""},
		"beside one that was cut off":  {folders{n1, begun}, `"begun" was interrupted`},
	} {
		err := Check(test.shown[0], test.shown[1:])
		if (err == nil) != (test.refusal == "") || err != nil && !strings.Contains(err.Error(), test.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, test.refusal)
		}
	}
}

func TestAssess(t *testing.T) {
	n1, n2 := folder("n1", 3, 50), folder("n2", 3, 40)
	n1.Applied = raftfsm.Mark{Index: 49, Start: raftfsm.TermStart{Term: 3, Index: 10, At: 1}}
	witness, diverged, replaced, emptied, ofTwo := n2, n2, n2, n2, n1
	witness.Heard = []store.Note{{RaftID: "n3/1", Committed: 57}, {RaftID: "n1/1", Committed: 30}}
	diverged.Applied = raftfsm.Mark{Index: 40, Start: raftfsm.TermStart{Term: 3, Index: 10, At: 2}}
	replaced.Identity.RaftID, emptied.Empty, ofTwo.Voters = "n2/0", true, n1.Voters[:2]
	removed := ofTwo
	removed.Identity.Removed = true
	minority := Loss{Unseen: []string{"n2", "n3"}}
	for name, test := range map[string]struct {
		shown folders
		want  Loss
	}{
		"one of three":          {folders{n1}, minority},
		"the same twice":        {folders{n1, n1}, minority},
		"a former member":       {folders{n1, replaced}, minority},
		"an emptied member":     {folders{n1, emptied}, minority},
		"two of three":          {folders{n1, n2}, Loss{}},
		"one of two":            {folders{ofTwo}, Loss{}},
		"removed":               {folders{removed}, Loss{Removed: true}},
		"heard of more":         {folders{n1, witness}, Loss{Entries: 7}},
		"applied other entries": {folders{n1, diverged}, Loss{Diverged: []string{"n2"}}},
	} {
		if got := Assess(test.shown[0], test.shown[1:]); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
