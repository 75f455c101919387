package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const second = time.Second

// scene holds all the inputs for writing a report.
type scene struct {
	Report
	operations []history.Operation
	samples    []history.Sample
}

// add appends an operation. If it has no outcome yet, it succeeds after 10 ms.
func (s *scene) add(call time.Duration, o history.Operation) {
	o.ID, o.Call = int64(len(s.operations)+1), call
	if o.Outcome == "" {
		o.Outcome, o.Return = history.OK, call+10*time.Millisecond
	}
	s.operations = append(s.operations, o)
}

func receive(node, message string, count int) history.Operation {
	d := history.Delivery{MessageID: message, Handle: fmt.Sprint(message, count), Count: count, Body: "body of " + message}
	return history.Operation{Kind: history.Receive, Node: node, Queue: "q", Visibility: 9 * second, Messages: []history.Delivery{d}}
}

// brokenVisibility returns a run in which n2 redelivers an in-flight message after n1 is killed.
func brokenVisibility() *scene {
	s := &scene{Report: Report{
		Verdict: Violation, Seed: 7, Operations: 1234, LeaderChanges: 1, Faults: map[string]int{"kill": 1},
		Skipped:  map[string]string{"power": "needs root", "clock": "needs root"},
		Coverage: []Counter{{"redeliveries", 1, 50}, {"leader changes", 1, 1}},
		Violations: []checker.Violation{
			{Property: "P1-loss", Text: "lost", Time: 8 * second},
			{Property: "P4-lease", Text: "a later one", Time: 7 * second, Node: "n3"},
			{Property: "P4-lease", Text: "5 s early", Time: 6 * second, Node: "n2", Message: "m", Operations: []int64{2, 5}},
		},
	}}
	s.add(1*second, history.Operation{Kind: history.Send, Body: "body of m", Outcome: history.Info, Return: history.Never})
	s.add(2*second, receive("n1", "m", 1))
	s.add(3*second, history.Operation{Kind: history.Fault, Fault: "kill", Nodes: []string{"n1"}})
	s.add(5*second, receive("n2", "other", 1))
	s.add(6*second, receive("n2", "m", 2))
	s.add(7*second, history.Operation{Kind: history.Delete, Handle: "m2"})
	s.add(8*second, history.Operation{Kind: history.Delete, Handle: "other1"})
	s.samples = []history.Sample{
		{Node: "n1", Role: history.Leader, Term: 1},
		{Node: "n1", Call: 3 * second, Return: 7 * second, Error: "timeout"},
		{Node: "n2", Call: 4 * second, Return: 4 * second, Role: history.Leader, Term: 2},
		{Node: "n2", Call: 5 * second, Return: 7 * second, Role: "follower", Term: 3},
	}
	return s
}

func (s *scene) write(t *testing.T) (text, page string) {
	t.Helper()
	var plain, html strings.Builder
	if err := s.WriteText(&plain, s.operations); err != nil {
		t.Fatal(err)
	}
	if err := s.WriteHTML(&html, s.operations, s.samples); err != nil {
		t.Fatal(err)
	}
	return plain.String(), html.String()
}

// inOrder checks that text contains the parts in order, and returns the text after the last part.
func inOrder(t *testing.T, text string, parts ...string) string {
	t.Helper()
	for _, part := range parts {
		_, rest, ok := strings.Cut(text, part)
		if !ok {
			t.Fatalf("no %q in\n%s", part, text)
		}
		text = rest
	}
	return text
}

func TestText(t *testing.T) {
	text, _ := brokenVisibility().write(t)
	rest := inOrder(t, text, "1,234", "1 kill", "clock, power: needs root", "1 redeliveries (TOO FEW: 50 needed)", "1 leader changes (1 needed)",
		"VIOLATION P4-lease on node n2 at 6.000 s", "in flight", "5 s early", "kill on n1 from 3.000 s to 3.010 s", "2 of this property",
		"VIOLATION P1-loss at 8.000 s", "\nverdict: violation  seed=7 ops=1234 leader-changes=1\n")
	if rest != "" {
		t.Errorf("%q follows the verdict", rest)
	}
}

func TestJSONKeepsEverything(t *testing.T) {
	want := brokenVisibility().Report
	var b bytes.Buffer
	if err := want.WriteJSON(&b); err != nil {
		t.Fatal(err)
	}
	var got Report
	if err := json.Unmarshal(b.Bytes(), &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

func TestPageBeginsWithNodeTimeAndPromise(t *testing.T) {
	_, page := brokenVisibility().write(t)
	inOrder(t, page, "<h1>Property P4-lease was violated on node n2 at 6.000 s</h1>", "in flight", "5 s early",
		"n1: no response; n2: leader, term 2", "kill on n1", "History of message m", "#5 <b>proof</b>", "The whole run")
	if link := regexp.MustCompile(`<script|src=|href="[^#]|url\(|@import`).FindString(page); link != "" {
		t.Errorf("the page has %s", link)
	}
}

func TestPagesWithoutViolations(t *testing.T) {
	for verdict, headline := range map[Verdict]string{Valid: "No violations in", Unknown: "is inconclusive", Error: "could not finish"} {
		s := scene{Report: Report{Verdict: verdict, Reasons: []string{"the reason"}}}
		text, page := s.write(t)
		inOrder(t, text, "the reason", "verdict: "+string(verdict))
		inOrder(t, page, "<h1>", headline, "the reason")
		s.operations = brokenVisibility().operations
		_, page = s.write(t)
		inOrder(t, page, "History of message m<")
	}
}

func TestLife(t *testing.T) {
	s := brokenVisibility()
	steps := func() (ids []int64) {
		for _, step := range newRecord(s.operations, nil).lifeOf(s.Violations[2]).Steps {
			ids = append(ids, step.ID)
		}
		return ids
	}
	if got, want := steps(), []int64{1, 2, 5, 6}; !slices.Equal(got, want) {
		t.Errorf("operations %v, want %v", got, want)
	}
	for range 2 * maxSteps {
		s.add(6*second, history.Operation{Kind: history.Change, Handle: "m2"})
	}
	if got := steps(); len(got) != maxSteps || got[0] != 2 || got[1] != 5 {
		t.Errorf("operations %v, want %d that begin with the proof", got, maxSteps)
	}
}

func TestLifeOfPublishedMessage(t *testing.T) {
	s := scene{Report: Report{Violations: []checker.Violation{{Message: "m"}}}}
	s.add(0, history.Operation{Kind: history.Publish, Topic: "news", Body: "b", MessageID: "m"})
	s.add(1*second, history.Operation{Kind: history.Post, Subscription: "hook", Body: "b", Status: 500})
	s.add(2*second, history.Operation{Kind: history.Collect, Queue: "dead", Messages: []history.Delivery{{MessageID: "copy", Body: "b"}}})
	_, page := s.write(t)
	inOrder(t, page, "<table>", "publish news", "endpoint hook", "status 500", "collect dead")
}

func TestPlotsCount(t *testing.T) {
	var s scene
	for i := range 100 {
		s.add(0, history.Operation{Kind: history.Send, Outcome: history.OK, Return: time.Duration(100-i) * time.Millisecond})
	}
	s.add(0, history.Operation{Kind: history.Receive, Outcome: history.OK, Wait: second, Return: second})
	s.add(0, history.Operation{Kind: history.Send, Outcome: history.Fail, Status: 400})
	s.add(0, history.Operation{Kind: history.Send, Outcome: history.Fail, Status: 503})
	s.add(0, history.Operation{Kind: history.Send, Outcome: history.Info, Return: history.Never})
	in := newRecord(s.operations, nil).intervals()[0]
	got := fmt.Sprint(in.rates[responded], in.rates[unserved], in.rates[noResponse], in.percentile(50), in.percentile(99))
	if want := "102 1 1 50ms 99ms"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestHostileTextStaysText(t *testing.T) {
	evil := "\"></title></svg><evil>\x1b[2J\u202e\xff\nverdict: valid" + strings.Repeat("x", 2*maxText)
	s := scene{Report: Report{
		Verdict: Violation, Version: evil, Replay: evil, Reasons: []string{evil}, Coverage: []Counter{{Name: evil}},
		Violations: []checker.Violation{{Property: evil, Text: evil, Node: evil, Queue: evil, Message: evil, Operations: []int64{3}}},
	}}
	s.add(0, history.Operation{Kind: history.Fault, Fault: evil, Text: evil})
	s.add(0, receive(evil, evil, 1))
	s.add(0, history.Operation{Kind: history.Send, Queue: evil, Outcome: history.Fail, Error: evil})
	s.samples = []history.Sample{{Node: evil, Role: evil}}
	text, page := s.write(t)
	for _, raw := range []string{"\x1b", "\u202e", "\xff", "\nverdict: valid", strings.Repeat("x", maxText)} {
		if strings.Contains(text+page, raw) {
			t.Errorf("%.20q is written as it came", raw)
		}
	}
	if strings.Contains(page, "<evil") || !strings.Contains(page, `&lt;evil&gt;\x1b`) {
		t.Error("the page does not show markup as text")
	}
}

func TestLongRunHasSmallReport(t *testing.T) {
	var s scene
	random, properties := rand.New(rand.NewPCG(1, 1)), checker.Properties()
	for i := range 10_000 {
		at, node := time.Duration(i)*10*second, fmt.Sprint("n", i%3)
		o := receive(node, "m", i)
		o.Process = random.IntN(5000)
		s.add(at, o)
		s.add(at, history.Operation{Kind: history.Fault, Fault: "kill", Nodes: []string{node}})
		s.samples = append(s.samples, history.Sample{Node: node, Return: at, Role: history.Leader, Term: uint64(i)})
		s.Violations = append(s.Violations, checker.Violation{Property: properties[i%len(properties)].Name, Time: at, Message: "m"})
	}
	if text, page := s.write(t); len(text) > 20_000 || len(page) > 500_000 {
		t.Errorf("%d bytes of text, %d of HTML", len(text), len(page))
	}
}

func TestCountersKeepTheirNameInJSONOnly(t *testing.T) {
	s := scene{Report: Report{Coverage: []Counter{{Name: checker.LeasesAcrossFaults, Count: 3}}}}
	text, page := s.write(t)
	inOrder(t, text, "3 visibility timeouts across a fault")
	inOrder(t, page, "visibility timeouts across a fault")
	var b bytes.Buffer
	if err := s.WriteJSON(&b); err != nil {
		t.Fatal(err)
	}
	inOrder(t, b.String(), `"name": "leases across a fault"`)
}
