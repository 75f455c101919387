package admin

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/target"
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
