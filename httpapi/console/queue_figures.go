package console

import (
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
)

// noFigure is displayed for a missing value, where a zero would be misleading.
const noFigure = "–"

// cells returns a queue's statistics, for both the page and its live updates. docs/queues.md explains them.
func (d *queueView) cells(nowMS int64) map[string]string {
	q := &d.Queue
	cells := map[string]string{
		"visible": number(q.Visible), "in-flight": number(q.InFlight), "delayed": number(q.Delayed),
		"oldest": oldestAge(&q.Queue), "growth": rate(q.GrowthPerSecond),
		"poison": number(q.Poison), "poison-age": figureIf(q.Poison > 0, age(q.PoisonOldestMS)), "locked": number(q.LockedGroups),
		"parked": number(q.ParkedGroups), "parked-messages": plural(q.ParkedMessages, "message"),

		"quota":         number(backlog(&q.Queue)) + " of " + number(q.Quotas.MaxMessages),
		"account-quota": number(q.Quotas.AccountMessages) + " of " + number(q.Quotas.AccountMaxMessages),

		"sent": number(q.Sent), "sent-rate": rate(q.SentPerSecond),
		"received": number(q.Received), "received-rate": rate(q.ReceivedPerSecond),
		"deleted": number(q.Deleted), "deleted-rate": rate(q.DeletedPerSecond),
		"moved": number(q.Moved), "expired": number(q.Expired), "purged": number(q.Purged),

		"idle":   figureIf(q.LastReceiveMS != 0, age(nowMS-q.LastReceiveMS)),
		"p50":    figureIf(q.ProcessingSamples > 0, shortSpan(q.ProcessingP50MS)),
		"p99":    figureIf(q.ProcessingSamples > 0, shortSpan(q.ProcessingP99MS)),
		"lapsed": number(q.LapsedLeases), "outdated-deletes": number(q.OutdatedDeletes), "outdated-changes": number(q.OutdatedChanges),
	}
	cells["drain"], cells["drain-note"] = timeToDrain(&q.Queue)
	for _, g := range q.Locked {
		cells["lock "+g.Name], cells["receives "+g.Name], cells["waiting "+g.Name] = age(g.LockedMS), number(g.Receives), number(g.Waiting)
	}
	for _, g := range q.Noisy {
		cells["noisy "+g.Name] = number(g.Messages)
	}
	for _, t := range d.Tasks {
		cells["status "+t.TaskID] = strings.TrimSuffix(t.Status+": "+t.FailureReason, ": ")
		cells["moved "+t.TaskID], cells["remaining "+t.TaskID] = number(t.Moved), number(t.ToMove-min(t.Moved, t.ToMove))
		cells["skipped "+t.TaskID], cells["returned "+t.TaskID] = number(t.Skipped+t.Busy), number(t.Returned)
	}
	for _, m := range d.Messages.Messages {
		key := strconv.FormatUint(m.Sequence, 10)
		cells["state "+key], cells["tries "+key], cells["age "+key] = messageState(m), number(m.ReceiveCount), age(nowMS-m.SentMS)
	}
	return cells
}

// Cell returns the live (polled) value with the given key, as data for the template "live".
func (d *queueView) Cell(keyParts ...string) liveCell { return cellOf(d.Cells, keyParts...) }

func figureIf(known bool, text string) string {
	if known {
		return text
	}
	return noFigure
}

func backlog(q *admin.Queue) int { return q.Visible + q.InFlight + q.Delayed }

func oldestAge(q *admin.Queue) string { return figureIf(backlog(q) > 0, age(q.MaxAgeMS())) }

// timeToDrain returns the estimate and what it is based on, or why there is none. Past rates say nothing about messages
// that no consumer can receive yet.
func timeToDrain(q *admin.Queue) (figure, note string) {
	const stuck = "not draining"
	switch {
	case backlog(q) == 0:
		return noFigure, "the queue is empty"
	case q.ActivitySinceMS == 0:
		return noFigure, "no rates yet"
	case q.DrainMS != nil:
		return age(*q.DrainMS), "at current rates"
	case q.Paused:
		return stuck, "the queue is paused"
	case q.ParkedMessages == backlog(q):
		return stuck, "all messages are parked"
	case q.InFlight == backlog(q):
		return noFigure, "all messages are in flight"
	case q.Visible == 0 && q.ParkedMessages > 0:
		return stuck, "some messages are parked"
	case q.Delayed == backlog(q):
		return noFigure, "all messages are delayed"
	case q.Visible == 0:
		return noFigure, "all messages are in flight or delayed"
	case q.GrowthPerSecond > 0:
		return stuck, "growing by " + rate(q.GrowthPerSecond) + " per second"
	case q.DeletedPerSecond == 0:
		return stuck, "no recent deletes"
	}
	return "steady", "deletes keep up with arrivals"
}

func shortSpan(ms int64) string {
	if ms < 10_000 {
		return number(ms) + " ms"
	}
	return age(ms)
}

func messageState(m admin.Message) string {
	switch {
	case m.State == "inflight":
		return "in flight"
	case m.Parked:
		return "parked"
	}
	return m.State
}

// Attribute formats a queue attribute's value with its unit.
func (*queueView) Attribute(name, value string) string {
	switch n, err := strconv.ParseInt(value, 10, 64); {
	case err != nil:
	case name == "PausedUntil":
		return pauseEnd(value)
	case name == "MaximumMessageSize":
		return size(n)
	case name == "MessageRetentionPeriod", name == "VisibilityTimeout", strings.HasSuffix(name, "Seconds"):
		return age(n * 1000)
	}
	return value
}
