package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/jepsen/bench/turn"
)

func TestControlRunsTheBuildAndEachColumnStartsARound(t *testing.T) {
	var order []string
	record := func(r *rig, _ context.Context) error {
		order = append(order, r.columns[0].name+"="+r.columns[0].binary)
		return nil
	}
	o := options{build: "new", older: "old", rounds: 3, groups: []group{{"send", record}}}
	err := o.compare(t.Context(), io.Discard, io.Discard)
	if want := []string{"build=new", "older=old", "control=new"}; err != nil || !slices.Equal(order, want) {
		t.Errorf("got %v, %v, want %v", order, err, want)
	}
}

func TestRunContinuesAfterAFailureAndWarnsOfOtherProcesses(t *testing.T) {
	failure := errors.New("node exited")
	measure := func(r *rig, _ context.Context) error {
		if r.round == 1 {
			return failure
		}
		r.columns[0].add("send", "µs", 7)
		r.logTurn(r.columns[0], "send", turn.Usage{Others: []float64{0.01, 0, 0.4}[r.round]})
		return nil
	}
	var out strings.Builder
	if err := (options{rounds: 3, groups: []group{{"send", measure}}}).compare(t.Context(), &out, io.Discard); !errors.Is(err, failure) {
		t.Errorf("got %v, want %v", err, failure)
	}
	for _, want := range []string{"| send | µs | 7 (7 to 7) |\n", "up to 40 % of the cores in 1 of 2 turns"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("got:\n%s\nwant %q", &out, want)
		}
	}
}

func TestSelectGroups(t *testing.T) {
	for list, want := range map[string]string{
		defaultGroups:             "send batch cycle three-send three-batch three-cycle",
		"three-cycle, idle,three": "three-cycle idle three-send three-batch",
		"json,production":         "json-64k json-256k production-base production-audit-data",
		"send,sen":                "",
		"":                        "",
	} {
		selected, err := selectGroups(list)
		var names []string
		for _, g := range selected {
			names = append(names, g.name)
		}
		if got := strings.Join(names, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", list, got, err, want)
		}
	}
}
