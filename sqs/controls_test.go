package sqs_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

// controlCommand parses these script commands: "control QUEUE [timeout=D]" with input lines of [PREFIX:]HANDLE, "park
// QUEUE group=G", and "unpark QUEUE [group=G] [head=dead-letter|delete]".
func (s *script) controlCommand(t *testing.T, d *datadriven.TestData, q sqs.QueueKey) sqs.Command {
	t.Helper()
	var group, head string
	d.MaybeScanArgs(t, "group", &group)
	d.MaybeScanArgs(t, "head", &head)
	action := map[string]sqs.HeadAction{"dead-letter": sqs.HeadDeadLetter, "delete": sqs.HeadDelete}[head]
	switch {
	case d.Cmd == "park":
		return sqs.ParkGroup{Queue: q, GroupID: group}
	case d.Cmd == "unpark" && group != "":
		return sqs.UnparkGroup{Queue: q, GroupID: group, Head: action}
	case d.Cmd == "unpark":
		return sqs.UnparkGroups{Queue: q, Head: action}
	}
	actions := map[string]sqs.MessageAction{"defer": sqs.ActionDefer, "dead-letter": sqs.ActionDeadLetter, "park": sqs.ActionPark}
	c := sqs.ControlMessages{Queue: q}
	for _, line := range lines(d) {
		prefix, label, ok := strings.Cut(line, ":")
		if !ok {
			label = prefix
		}
		c.Entries = append(c.Entries, sqs.ControlEntry{
			Action: actions[prefix], Receipt: s.receipt(t, q, label), Timeout: duration(t, d, "timeout", 0),
		})
	}
	return c
}

func TestPausedUntilValues(t *testing.T) {
	for text, want := range map[string]string{
		"0": "0", "forever": "forever", "01800000000": "1800000000",
		"1000000000":                "1000000000", // a time in the past is valid
		"2027-01-15T08:00:00Z":      "1800000000",
		"2027-01-15T09:00:00+01:00": "1800000000",
		"2027-01-15T08:00:00.250Z":  "1800000000",
		"1800000000000":             "", // invalid: milliseconds instead of seconds
		"600":                       "", // invalid: a duration instead of a time
		"4294967295":                "",
		"1969-01-01T00:00:00Z":      "",
		"2027-01-15T08:00:00":       "",
		"1800000000.5":              "", "10m": "", "-1": "", "true": "", "": "",
	} {
		got, err := sqs.CanonicalValue(sqs.PausedUntil, text)
		if got != want || want == "" && err.Reason != sqs.ReasonBadPauseTime {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestUnparkingAllGroupsIsBoundedAndEnds(t *testing.T) {
	p, q := fifoPlayer(t), key("q.fifo")
	p.t, p.at.Version = t, sqs.ControlsVersion
	groups := testenv.Size(t, 2_000, 100_000, 100_000)
	p.do(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.ParkAfterReceives, Value: "1"}}})
	for i := range groups {
		p.sendFIFO(strconv.Itoa(i))
	}
	for range groups / 10 {
		p.receiveFIFO(10, time.Second)
	}
	p.at.Now += 2000
	for want := 100; want <= groups; want += 100 {
		if received, got := p.receiveFIFO(10, time.Second), p.described(q.Name).ParkedGroups; len(received) > 0 || got != want {
			t.Fatalf("got %d messages and %d parked groups, want none and %d", len(received), got, want)
		}
	}
	p.restore()
	c := sqs.UnparkGroups{Queue: q}
	for left := groups - 100; left >= 0; left -= 100 {
		r := p.do(c).(sqs.UnparkGroupsResult)
		if r.Unparked != 100 || r.More != (left > 0) {
			t.Fatalf("got %+v with %d groups left, want 100 unparked", r, left)
		}
		c.After, c.ParkedUpTo = r.After, r.ParkedUpTo
		p.at.Now++
		p.do(sqs.ParkGroup{Queue: q, GroupID: strconv.Itoa(groups - left - 1)})
	}
	if got := p.described(q.Name); got.ParkedGroups != groups/100 || got.Visible != groups-groups/100 {
		t.Errorf("got %d parked groups and %d visible messages, want only the %d that were parked again", got.ParkedGroups, got.Visible, groups/100)
	}
}

func TestAgeBesideParkedGroups(t *testing.T) {
	p, q := fifoPlayer(t), key("q.fifo")
	p.t, p.at.Version = t, sqs.ControlsVersion
	check := func(when string, want sqs.Time) {
		t.Helper()
		if got := p.state.Checkups(sqs.QueueKey{}, 1, p.at.Now, p.at.Rules)[0].OldestUnparkedAt; got != want {
			t.Errorf("%s: got %d, want %d", when, got, want)
		}
	}
	start := p.at.Now
	for _, group := range []string{"a", "b", "c", "d"} {
		p.sendFIFO(group)
		p.at.Now++
	}
	check("nothing is parked", start)
	p.do(sqs.ParkGroup{Queue: q, GroupID: "a"})
	check("b is waiting", start+1)
	b := p.receiveFIFO(1, time.Hour)
	p.receiveFIFO(1, time.Minute)
	check("b is in flight for longer than c", start+1)
	p.deleteFIFO(b)
	p.do(sqs.ParkGroup{Queue: q, GroupID: "c"})
	check("only d is left", start+3)
	p.do(sqs.ParkGroup{Queue: q, GroupID: "d"})
	check("all groups are parked", 0)
}

func (p *player) control(action sqs.MessageAction, timeout time.Duration, receipts ...sqs.Receipt) {
	p.t.Helper()
	for _, r := range receipts {
		c := sqs.ControlMessages{Queue: key("q"), Entries: []sqs.ControlEntry{{Action: action, Receipt: r, Timeout: timeout}}}
		if err := p.do(c).(sqs.BatchResult).Errors[0]; err != nil {
			p.t.Fatal(err)
		}
	}
}

func TestDeferralDoesNotChangeAFrozenState(t *testing.T) {
	p := newPlayer(t)
	p.send(600)
	p.control(sqs.ActionDefer, 0, p.receive(600, time.Hour)...)
	frozen, want := p.state.Freeze(), p.encoding()
	receipts := p.receive(600, time.Hour)
	p.control(sqs.ActionDefer, time.Minute, receipts[:300]...)
	p.remove(receipts[300:]...)
	if !bytes.Equal(frozen.AppendTo(nil), want) {
		t.Error("the frozen state has changed")
	}
}

func TestMemoryOfDeferredMessages(t *testing.T) {
	if testenv.Race {
		testenv.LeaveTo(t, "test") // the race detector changes the sizes
	}
	const messages = 50_000
	heapAfter := func(action sqs.MessageAction) (changes, deletes int64) {
		before, p := heapBytes(), newPlayer(t)
		p.send(messages + 10)
		p.receive(10, time.Hour) // these stay in flight, so that the records are not all freed at once
		receipts := p.receive(messages, time.Hour)
		p.control(action, time.Hour, receipts...)
		changes = heapBytes() - before
		p.remove(receipts...)
		defer runtime.KeepAlive([]any{p, receipts})
		return changes, heapBytes() - before
	}
	changed, changedAndDeleted := heapAfter(sqs.ActionChangeVisibility)
	deferred, deferredAndDeleted := heapAfter(sqs.ActionDefer)
	each, left := float64(deferred-changed)/messages, float64(deferredAndDeleted-changedAndDeleted)/messages
	t.Logf("%.1f bytes for each deferred message, %.1f after its deletion", each, left)
	if each > 12 || left > 2 {
		t.Error("want at most 12 and 2")
	}
}

// A consumer is throttled for ten minutes while 15 messages per second arrive. It retries each message after a minute,
// and the queue's maxReceiveCount is 5.
func TestThrottledConsumer(t *testing.T) {
	for name, test := range map[string]struct {
		action      sqs.MessageAction
		pause       bool
		least, most uint64 // expected range of the dead-letter count
	}{
		"visibility changes": {sqs.ActionChangeVisibility, false, 5_300, 5_400},
		"deferrals":          {sqs.ActionDefer, false, 0, 0},
		"a pause":            {sqs.ActionChangeVisibility, true, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p, q := newPlayer(t), key("q")
			p.at.Version = sqs.ControlsVersion
			end := p.at.Now.Add(10 * time.Minute)
			p.do(sqs.CreateQueue{Queue: key("dlq")})
			p.do(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{attribute(t, sqs.RedrivePolicyAttribute, "dlq:5")}})
			if test.pause {
				p.do(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.PausedUntil, Value: fmt.Sprint(end / 1000)}}})
			}
			for ; p.at.Now < end.Add(2*time.Minute); p.at.Now += 200 {
				p.do(sqs.SendMessageBatch{Queue: q, Entries: make([]sqs.SendEntry, 3)})
				for _, r := range p.receive(30, time.Minute) {
					if p.at.Now >= end {
						p.remove(r)
					} else {
						p.control(test.action, time.Minute, r)
					}
				}
			}
			got := p.described("q")
			t.Logf("%d dead letters", got.Moved)
			if got.Moved < test.least || got.Moved > test.most || got.Moved+got.Deleted != got.Sent {
				t.Errorf("got %+v, want %d to %d dead letters and all others deleted", got.Counters, test.least, test.most)
			}
		})
	}
}

func TestUnparkingRemovesOnlyTheHeadAtWhichTheGroupWasParked(t *testing.T) {
	q := key("q.fifo")
	for name, removeHead := range map[string]func(*player, []sqs.Received){
		"deleted late": func(p *player, head []sqs.Received) { p.deleteFIFO(head) },
		"expired":      func(p *player, _ []sqs.Received) { p.at.Now += 40_000 },
		"expired and dropped": func(p *player, _ []sqs.Received) {
			p.at.Now += 40_000
			p.receiveFIFO(1, 0)
		},
	} {
		for _, unpark := range []sqs.Command{
			sqs.UnparkGroup{Queue: q, GroupID: "a", Head: sqs.HeadDelete},
			sqs.UnparkGroup{Queue: q, GroupID: "a", Head: sqs.HeadDeadLetter},
			sqs.UnparkGroups{Queue: q, Head: sqs.HeadDelete},
			sqs.UnparkGroups{Queue: q, Head: sqs.HeadDeadLetter},
		} {
			p := fifoPlayer(t)
			p.t, p.at.Version = t, sqs.ControlsVersion
			p.do(sqs.CreateQueue{Queue: key("dlq.fifo"), Attributes: []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}})
			p.do(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{
				{Name: sqs.MessageRetentionPeriod, Value: "60"}, attribute(t, sqs.RedrivePolicyAttribute, "dlq.fifo:5"),
			}})
			p.sendFIFO("a")
			head := p.receiveFIFO(1, time.Hour)
			p.do(sqs.ParkGroup{Queue: q, GroupID: "a"})
			p.at.Now += 30_000
			p.sendFIFO("a")
			removeHead(p, head)
			p.restore()
			p.do(sqs.ParkGroup{Queue: q, GroupID: "a"}) // parking an already parked group changes nothing
			p.do(unpark)
			if got := p.receiveFIFO(10, time.Hour); len(got) != 1 || got[0].Receipt.Sequence != 2 {
				t.Errorf("head %s, %+v: received %+v, want the second message", name, unpark, got)
			}
		}
	}
}
