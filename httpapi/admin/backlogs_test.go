package admin

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

func TestBacklogWithoutAFullTargetIsReportedAfterAMinute(t *testing.T) {
	accepted := sqs.Time(1000)
	backlogs := []target.Backlog{{Account: "000000000000", Topic: "t", Count: 3, Oldest: accepted}}
	if got := backlogProblems(backlogs, accepted.Add(59*time.Second)); len(got) > 0 {
		t.Errorf("got %+v, want no problem yet", got)
	}
	got := backlogProblems(backlogs, accepted.Add(time.Minute))
	if len(got) != 1 || got[0].Subject.Type != trouble.TopicSubject {
		t.Fatalf("got %+v, want a problem of the topic", got)
	}
	if text, _ := got[0].Describe(trouble.Site{}); !strings.Contains(text, "subscriptions: 3.") {
		t.Errorf("got %q, want the number of publishes", text)
	}
}

func TestBriefWaitForATargetIsNotReported(t *testing.T) {
	b := target.Backlog{Account: "000000000000", Topic: "t", Count: 1, Oldest: 1000}
	b.WaitsFor.ARN = "arn:aws:sqs:us-east-1:000000000000:q"
	for age, want := range map[time.Duration]int{4 * time.Second: 0, 5 * time.Second: 1} {
		if got := backlogProblems([]target.Backlog{b}, b.Oldest.Add(age)); len(got) != want {
			t.Errorf("after %v: got %+v, want %d problems", age, got, want)
		}
	}
}
