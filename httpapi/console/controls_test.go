package console_test

import (
	"crypto/rand"
	"fmt"
	"html"
	"log/slog"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/sqs"
)

const punctuation = "-!\"#$%&'()*+,./:;<=>?@[\\]^_`{|}~"

func (s *site) newFIFOQueue() siteQueue {
	return s.newQueue("q.fifo", map[string]string{"FifoQueue": "true"})
}

func (q siteQueue) sendToGroup(group string, bodies ...string) {
	for _, body := range bodies {
		q.call("SendMessage", map[string]any{"MessageBody": body, "MessageGroupId": group, "MessageDeduplicationId": rand.Text()})
	}
}

func (q siteQueue) census() sqs.QueueCensus {
	d, _ := q.s.node.Queue(q.key)
	return d.QueueCensus
}

func TestSavingTheSettingsKeepsAPause(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("q", nil)
	edit := func(before, after string) {
		s.post(q.path+"/edit", url.Values{
			"original.DelaySeconds": {"0"}, "DelaySeconds": {"1"}, "original.PausedUntil": {before}, "PausedUntil": {after},
		}).want(200, "Queue updated")
	}
	s.confirm(s.get(q.path+"/pause"), "seconds", "600").want(200, "Paused q")
	until := q.census().PausedUntil
	if left := until.Sub(s.node.Now()); left < 5*time.Minute || left > 11*time.Minute {
		t.Fatalf("paused for %v, want 10 minutes", left)
	}
	shown := time.UnixMilli(int64(until)).UTC().Format(time.RFC3339)
	s.get(q.path).want(200, "Resume…", shown)
	s.get(q.path+"/edit").want(200, `value="`+shown+`"`)

	edit("", "") // a form that was opened before the pause
	edit(shown, shown)
	if got := q.census().PausedUntil; got != until {
		t.Fatalf("paused until %d, want %d", got, until)
	}
	edit(shown, "")
	s.get(q.path).want(200, "Pause…").lacks("Resume…")
}

func TestUnparkDeletesOnlyTheMessageOnThePage(t *testing.T) {
	s := newSite(t)
	q := s.newFIFOQueue()
	q.sendToGroup(punctuation, "a", "b", "c")
	park := func() {
		s.confirm(s.get(q.path+"/parked"), "group", punctuation).want(200, "Parked 1 group")
	}
	park()
	s.get(q.path+"/parked").want(200, punctuation, "1 group with 3 messages", "unpark?head=1")
	s.get(q.path).want(200, ">parked<", "View parked groups")

	form, outdated := s.get(q.path+"/unpark?head=1"), s.get(q.path+"/unpark?head=1")
	s.confirmTwice(form, "head", "delete").want(200, "Unparked 1 group")
	s.get(q.path+"/unpark?head=2").want(409, "was unparked")
	park()
	s.confirm(outdated, "head", "delete").want(409)
	q.holds("b", "c")
	s.confirm(s.get(q.path+"/parked"), "group", "absent").want(404, "has no messages")
}

func TestUnparkDoesNotOfferToRemoveALaterMessage(t *testing.T) {
	s := newSite(t)
	q := s.newFIFOQueue()
	q.sendToGroup("ann", "a", "b")
	s.apply(sqs.ParkGroup{Queue: q.key, GroupID: "ann"})
	s.get(q.path+"/unpark?head=1").want(200, "Delete it permanently")
	s.apply(sqs.DiscardMessage{Queue: q.key, Sequence: 1, Body: q.peek()[0].Body})
	form := s.get(q.path+"/unpark?head=2").want(200, "has left the queue").lacks("Delete it permanently")
	s.confirm(form).want(200, "Unparked 1 group")
	q.holds("b")
}

func TestUnparkLinkDoesNotOutliveItsQueue(t *testing.T) {
	s := newSite(t)
	q := s.newFIFOQueue()
	q.sendToGroup("bob", "a")
	q.sendToGroup("ann", "b")
	s.apply(sqs.ParkGroup{Queue: q.key, GroupID: "ann"})
	link := html.UnescapeString(regexp.MustCompile(`/unpark\?head=2[^"]*`).FindString(s.get(q.path + "/parked").HTML))
	s.get(q.path+link).want(200, "Unpark a group")

	s.apply(sqs.DeleteQueue{Queue: q.key})
	q = s.newFIFOQueue()
	q.sendToGroup("ann", "would be deleted", "would be shown")
	s.apply(sqs.ParkGroup{Queue: q.key, GroupID: "ann"})
	s.get(q.path+link).want(409, "recreated")
}

func TestParkedGroupsArePagedAndAllUnparked(t *testing.T) {
	s := newSite(t)
	q := s.newFIFOQueue()
	const groups = 101 // more groups than a single command can unpark
	for i := range groups {
		q.sendToGroup(fmt.Sprint("g", i), "m")
		s.apply(sqs.ParkGroup{Queue: q.key, GroupID: fmt.Sprint("g", i)})
	}
	first := s.get(q.path+"/parked").want(200, ">g49<").lacks(">g50<")
	s.get(q.path+regexp.MustCompile(`/parked\?after=[^"]+`).FindString(first.HTML)).want(200, ">g50<", "First page").lacks(">g49<")
	s.confirmTwice(s.get(q.path+"/unpark")).want(200, "Unparked 101 groups")
	if got := q.census(); got.ParkedGroups != 0 || got.Visible != groups {
		t.Errorf("got %d parked groups and %d visible messages", got.ParkedGroups, got.Visible)
	}
}

func TestControlsRequireAdminAndAreAudited(t *testing.T) {
	var written, logged strings.Builder
	log := audit.New(&written, audit.Config{})
	s := newSite(t, func(c *admin.Config, _ *console.Config) {
		c.Audit, c.Logger = log, slog.New(slog.NewJSONHandler(&logged, nil))
	})
	q := s.newFIFOQueue()
	q.sendToGroup("ann", "a")
	pages := []string{"/pause", "/resume", "/parked", "/unpark"}
	for _, below := range pages {
		s.confirm(s.get(q.path+below), "group", "ann").want(200)
	}
	s.must(log.Close(t.Context()))
	for _, want := range []string{`"PauseQueue"`, `"paused_until":"forever"`, `"ResumeQueue"`, `"ParkGroup"`, `"group":"ann"`, `"UnparkGroups"`, `"head":"retry"`, `"heads_removed":0`} {
		if strings.Count(written.String(), want) != 1 {
			t.Errorf("want %s once in:\n%s", want, &written)
		}
	}
	if got := logged.String(); !strings.Contains(got, "group parked") || strings.Contains(got, `"ann"`) {
		t.Errorf("want the node's log without the group ID:\n%s", got)
	}
	s.signInAs(ownAccount, "holdfast:Read", "sqs:*")
	for _, below := range pages {
		s.confirm(s.get(q.path+below).want(200, " disabled>"), "group", "ann").want(403, "holdfast:Admin")
	}
}
