package queuecmd

import (
	"fmt"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

func poisonText(q *admin.Queue) string {
	if q.Poison == 0 {
		return ""
	}
	return fmt.Sprintf("%d received at least three times, oldest %s", q.Poison, ageText(q.PoisonOldestMS))
}

// poisonRemark returns the note on poison messages for a row of queue list, or "" if there are none.
func poisonRemark(q *admin.Queue) string {
	if q.Poison == 0 {
		return ""
	}
	return "\tpoison: " + poisonText(q)
}

// controlRemarks returns the notes for a row of queue list that show a paused queue or parked message groups.
func controlRemarks(q *admin.Queue) (text string) {
	if q.Paused {
		text = "\tpaused " + pauseText(q.PauseState)
	}
	if q.ParkedGroups > 0 {
		text += "\tparked: " + parkedText(q)
	}
	return text
}

// activityRows returns the throughput and timing rows of queue show, or nil if the queue has recorded no activity.
func activityRows(q *admin.Queue) [][2]string {
	if q.ActivitySinceMS == 0 {
		return nil
	}
	rows := [][2]string{
		{"messages per second", fmt.Sprintf("%g sent, %g received, %g deleted", q.SentPerSecond, q.ReceivedPerSecond, q.DeletedPerSecond)},
		{"time to drain", drainText(q)},
	}
	if q.LastReceiveMS != 0 {
		rows = append(rows, [2]string{"last receive", cmdutil.TimeText(q.LastReceiveMS)})
	}
	if q.ProcessingSamples > 0 {
		p50, p99 := time.Duration(q.ProcessingP50MS)*time.Millisecond, time.Duration(q.ProcessingP99MS)*time.Millisecond
		rows = append(rows, [2]string{"processing time", fmt.Sprintf("p50 %s, p99 %s", p50, p99)})
	}
	return append(rows,
		[2]string{"visibility timeouts", fmt.Sprintf("%d expired", q.LapsedLeases)},
		[2]string{"stale receipt handles", fmt.Sprintf("%d in deletes, %d in visibility changes", q.OutdatedDeletes, q.OutdatedChanges)},
	)
}

func drainText(q *admin.Queue) string {
	switch {
	case q.DrainMS != nil:
		return ageText(*q.DrainMS)
	case q.Visible == 0 && q.InFlight+q.Delayed > 0 && q.ParkedMessages == 0 && !q.Paused:
		return "unknown (all messages are in flight or delayed)"
	case q.GrowthPerSecond > 0:
		return fmt.Sprintf("never (the backlog grows by %g per second)", q.GrowthPerSecond)
	}
	return "never (the backlog is not shrinking)"
}

// groupRows returns the rows of queue show that list locked FIFO message groups and noisy message groups.
func groupRows(q *admin.QueueDetails) (rows [][2]string) {
	for _, g := range q.Locked {
		rows = append(rows, [2]string{"locked group", fmt.Sprintf("%s since %s (%s): receive count %d, %d in flight, %d blocked",
			cmdutil.OneLine(g.Name), cmdutil.TimeText(g.SinceMS), ageText(g.LockedMS), g.Receives, g.InFlight, g.Waiting)})
	}
	if more := q.LockedGroups - len(q.Locked); more > 0 {
		rows = append(rows, [2]string{"other locked groups", fmt.Sprint(more)})
	}
	for _, g := range q.Noisy {
		rows = append(rows, [2]string{"noisy group", fmt.Sprintf("%s with %d messages", cmdutil.OneLine(g.Name), g.Messages)})
	}
	if more := q.NoisyGroups - len(q.Noisy); more > 0 {
		rows = append(rows, [2]string{"other noisy groups", fmt.Sprint(more)})
	}
	return rows
}
