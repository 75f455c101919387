package recovery

import (
	"reflect"
	"strings"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

type directories = []store.SurveyedDir

// directory describes the data directory of one member of a three-node cluster.
func directory(name string, term, index uint64) store.SurveyedDir {
	return store.SurveyedDir{
		Dir: name, Identity: store.Identity{Name: name, RaftID: name + "/1", ClusterID: "c"},
		Term: term, Index: index, Voters: []string{"n1/1", "n2/1", "n3/1"},
	}
}

func TestCheck(t *testing.T) {
	n1, foreign := directory("n1", 3, 50), directory("n2", 1, 1)
	foreign.Identity.ClusterID = "other"
	recovered := foreign
	recovered.Voters = []string{"n2/1"}
	empty, begun := store.SurveyedDir{Dir: "new", Empty: true}, store.SurveyedDir{Dir: "begun", Unfinished: true}
	for name, test := range map[string]struct {
		shown   directories
		refusal string
	}{
		"the only one":                 {directories{n1}, ""},
		"one of equals":                {directories{n1, directory("n2", 3, 50), empty}, ""},
		"later term, shorter log":      {directories{n1, directory("n2", 2, 90)}, ""},
		"earlier term, longer log":     {directories{directory("n2", 2, 90), n1}, `"n1" has entry 50`},
		"two are newer":                {directories{n1, directory("n2", 3, 52), directory("n3", 3, 51)}, `"n2" has entry 52`},
		"empty":                        {directories{empty}, "no cluster data"},
		"empty beside data":            {directories{empty, n1}, `"n1" has entry`},
		"foreign":                      {directories{n1, foreign}, "only directories of the same cluster"},
		"recovered before":             {directories{recovered, n1}, `"n2" is a single-node cluster`},
		"beside one that is recovered": {directories{n1, recovered}, `"n2" is a single-node cluster`},
		"cut off":                      {directories{begun, n1}, ""},
		"beside one that was cut off":  {directories{n1, begun}, `"begun" was interrupted`},
	} {
		err := Check(test.shown[0], test.shown[1:])
		if (err == nil) != (test.refusal == "") || err != nil && !strings.Contains(err.Error(), test.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, test.refusal)
		}
	}
}

func TestAssess(t *testing.T) {
	n1, n2 := directory("n1", 3, 50), directory("n2", 3, 40)
	n1.Applied = raftfsm.Mark{Index: 49, Start: raftfsm.TermStart{Term: 3, Index: 10, At: 1}}
	witness, diverged, replaced, emptied, ofTwo := n2, n2, n2, n2, n1
	witness.Heard = []store.Note{{RaftID: "n3/1", Committed: 57}, {RaftID: "n1/1", Committed: 30}}
	diverged.Applied = raftfsm.Mark{Index: 40, Start: raftfsm.TermStart{Term: 3, Index: 10, At: 2}}
	replaced.Identity.RaftID, emptied.Empty, ofTwo.Voters = "n2/0", true, n1.Voters[:2]
	removed := ofTwo
	removed.Identity.Removed = true
	standby, superseded := directory("s1", 3, 50), n1
	superseded.Identity.Removed, superseded.Identity.SupersededBy = true, "next"
	minority := Loss{Unseen: []string{"n2", "n3"}}
	for name, test := range map[string]struct {
		shown directories
		want  Loss
	}{
		"one of three":          {directories{n1}, minority},
		"the same twice":        {directories{n1, n1}, minority},
		"a former member":       {directories{n1, replaced}, minority},
		"an emptied member":     {directories{n1, emptied}, minority},
		"two of three":          {directories{n1, n2}, Loss{}},
		"one of two":            {directories{ofTwo}, Loss{}},
		"removed":               {directories{removed}, Loss{Removed: true}},
		"a standby":             {directories{standby}, Loss{Unseen: []string{"n1", "n2", "n3"}}},
		"superseded":            {directories{superseded, n2}, Loss{SupersededBy: "next"}},
		"heard of more":         {directories{n1, witness}, Loss{Entries: 7}},
		"applied other entries": {directories{n1, diverged}, Loss{Diverged: []string{"n2"}}},
	} {
		if got := Assess(test.shown[0], test.shown[1:]); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
