package flow_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

func subject(name string) trouble.Subject {
	return trouble.Subject{Type: "thing", Account: "1", Name: name}
}

// graph builds paths such as "a>b>c". A name that starts with "?" gets no box, and one with "!" has a finding.
// The path "a~b" is a watch.
func graph(paths ...string) *flow.Graph {
	b, findings := flow.NewBuilder("1"), []trouble.Finding{}
	for _, path := range paths {
		if resource, alarm, ok := strings.Cut(path, "~"); ok {
			b.AddWatch(subject(resource), subject(alarm))
			continue
		}
		names := strings.Split(path, ">")
		for i, name := range names {
			if name[0] != '?' {
				b.AddBox(flow.Box{Subject: subject(name), Note: "details"})
			}
			if name[0] == '!' {
				findings = append(findings, trouble.Finding{Kind: "broken", Severity: trouble.Warning, Subject: subject(name)})
			}
			if i > 0 {
				b.AddArrow(flow.Arrow{From: subject(names[i-1]), To: subject(name)})
			}
		}
	}
	return b.Build(0, slices.Values(findings), nil)
}

func except(name string) func(trouble.Subject) bool {
	return func(s trouble.Subject) bool { return s.Name != name }
}

// picture returns the selected boxes, each with what it omits, and then the arrows.
func picture(g *flow.Graph, q flow.Query) string {
	if q.Lists == nil {
		q.Lists = except("")
	}
	if q.Reads == nil {
		q.Reads = except("")
	}
	m, parts := g.Select(q), []string{}
	for _, b := range m.Boxes {
		parts = append(parts, strings.TrimSuffix(fmt.Sprintf("%s+%d", b.Name, b.More), "+0"))
		if b.Withheld {
			parts = append(parts, fmt.Sprint("(", b.Note, b.Findings, b.Missing, ")"))
		}
	}
	for _, a := range m.Arrows {
		parts = append(parts, strings.TrimSuffix(a.From.Name+">"+a.To.Name+":"+a.Problem, ":"))
	}
	for _, a := range m.Watches {
		parts = append(parts, a.From.Name+"~"+a.To.Name)
	}
	return strings.Join(parts, " ")
}

func TestSelect(t *testing.T) {
	g := graph("z>m>a>?x", "m>!b", "k>a", "alone")
	for name, tt := range map[string]struct {
		query flow.Query
		want  string
	}{
		"all":                        {flow.Query{Limit: 9}, "alone k z m !b a ?x k>a z>m m>!b m>a a>?x:missing"},
		"around omits siblings":      {flow.Query{Limit: 9, Around: subject("!b")}, "z m+1 !b z>m m>!b"},
		"around, nearest first":      {flow.Query{Limit: 2, Around: subject("z")}, "z m+2 z>m"},
		"around nothing":             {flow.Query{Limit: 9, Around: subject("absent")}, ""},
		"match":                      {flow.Query{Limit: 9, Match: "K"}, "k a+1 ?x k>a a>?x:missing"},
		"another account":            {flow.Query{Limit: 9, Account: "2"}, ""},
		"problems":                   {flow.Query{Limit: 2, OnlyProblems: true}, "!b+1 a+3"},
		"a hidden box cuts the path": {flow.Query{Limit: 9, Around: subject("a"), Lists: except("m")}, "k a ?x k>a a>?x:missing"},
		"around a hidden box":        {flow.Query{Limit: 9, Around: subject("m"), Lists: except("m")}, ""},
		"an unreadable box":          {flow.Query{Limit: 9, Around: subject("z"), Reads: except("m")}, "z m ([] false) z>m"},
		"unreadable findings":        {flow.Query{Limit: 2, Around: subject("!b"), Reads: except("!b")}, "m+2 !b ([] false) m>!b"},
		"unreadable absence":         {flow.Query{Limit: 2, Around: subject("?x"), Reads: except("?x")}, "a+2 ?x ([] false) a>?x"},
	} {
		if got := picture(g, tt.query); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
	if got, want := picture(graph("a>b>a>a"), flow.Query{Limit: 9}), "b a b>a a>a a>b"; got != want {
		t.Errorf("cycles: got %q, want %q", got, want)
	}
}

func TestPathsEndAfterAWatch(t *testing.T) {
	g := graph("q~alarm", "absent~alarm", "source>q", "alarm>ops>mail")
	for name, tt := range map[string]struct {
		query flow.Query
		want  string
	}{
		"downstream":          {flow.Query{Around: subject("source")}, "source q alarm+1 source>q q~alarm"},
		"upstream":            {flow.Query{Around: subject("mail")}, "q+1 alarm ops mail alarm>ops ops>mail q~alarm"},
		"an unreadable alarm": {flow.Query{Around: subject("q"), Reads: except("alarm")}, "source q source>q"},
		"a hidden resource":   {flow.Query{Around: subject("ops"), Lists: except("q")}, "alarm ops mail alarm>ops ops>mail"},
	} {
		tt.query.Limit = 9
		if got := picture(g, tt.query); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestRatesAgreeIfOneTotalWasReadEarlier(t *testing.T) {
	var g *flow.Graph
	for _, at := range []struct{ read, built sqs.Time }{{1000, 1000}, {4000, 6000}} { // one message per millisecond
		b := flow.NewBuilder("1")
		b.AddBox(flow.Box{Subject: subject("current"), Traffic: flow.Traffic{Name: "sent", Total: uint64(at.built)}})
		b.AddBox(flow.Box{Subject: subject("earlier"), Traffic: flow.Traffic{Name: "sent", Total: uint64(at.read), At: at.read}})
		g = b.Build(at.built, slices.Values([]trouble.Finding{}), g)
	}
	boxes := g.Select(flow.Query{Limit: 2, Lists: except(""), Reads: except("")}).Boxes
	if a, b := *boxes[0].Traffic.PerSecond, *boxes[1].Traffic.PerSecond; a != 1000 || b != 1000 {
		t.Errorf("got the rates %v and %v, want 1000", a, b)
	}
}

func TestLargeFanOutLeavesRoomForOtherPaths(t *testing.T) {
	var paths []string
	for i := range 10_000 {
		paths = append(paths, fmt.Sprint("topic>q", i))
	}
	g := graph(append(paths, "topic>!last", "other>path")...)
	got := picture(g, flow.Query{Limit: 40})
	if want := "other path topic+9995 !last q0 "; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to start with %q", got, want)
	}
	if got := g.Select(flow.Query{Limit: 40, Match: "q", Lists: except(""), Reads: except("")}).Omitted; got != 9994 {
		t.Errorf("filtered: got %d omitted boxes, want the 9,994 queues", got)
	}
	if got := picture(g, flow.Query{Limit: 40, Around: subject("topic")}); !strings.HasPrefix(got, "topic+9962 !last ") {
		t.Errorf("around the topic: got %q, want 39 of its queues", got)
	}
}

func TestRatesComeFromEarlierGraphs(t *testing.T) {
	var g *flow.Graph
	for _, tt := range []struct {
		seconds time.Duration
		total   uint64
		want    string
	}{
		{0, 100, "unknown"},
		{5, 150, "10"},
		{40, 500, "10"},
		{80, 500, "0"},         // the burst has left the window
		{85, 7, "unknown"},     // created again
		{90, 12, "1"},          // counted from then
		{600, 5000, "unknown"}, // nobody looked for a long time
	} {
		b := flow.NewBuilder("1")
		b.AddBox(flow.Box{Subject: subject("a"), Traffic: flow.Traffic{Name: "sent", Total: tt.total}})
		g = b.Build(sqs.Time(0).Add(tt.seconds*time.Second), slices.Values([]trouble.Finding{}), g)
		got := "unknown"
		if rate := g.Select(flow.Query{Limit: 1, Lists: except(""), Reads: except("")}).Boxes[0].Traffic.PerSecond; rate != nil {
			got = fmt.Sprint(*rate)
		}
		if got != tt.want {
			t.Errorf("after %d s: got the rate %s, want %s", tt.seconds, got, tt.want)
		}
	}
}

func TestGroupsWithProblemsComeFirst(t *testing.T) {
	var got []string
	for _, group := range graph("a>b", "c>b", "alone", "x>?y", "z>!z").Select(flow.Query{Limit: 9, Lists: except(""), Reads: except("")}).Groups() {
		got = append(got, "|")
		for _, s := range group {
			got = append(got, s.Name)
		}
	}
	if want := "| x ?y | z !z | a c b | alone"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
