// Package sqsmetrics supplies the metrics of queues to the metric history.
package sqsmetrics

import (
	"context"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// pageSize is how many queues are read per lock acquisition, so that commands can be applied in between.
const pageSize = 500

// The columns of a queue's metric series. Nodes exchange these indexes, so add new columns at the end.
const (
	visible = iota
	inFlight
	delayed
	age
	ageWithPoison
	groupsInFlight
	noisyGroups
	quietVisible
	quietInFlight
	quietDelayed
	quietAge
	poison
	poisonAge
	sent
	sentSize
	received
	deleted
	emptyReceives
	deduplicated
	moved
	expired
)

const (
	fairQueueColumns = 1<<noisyGroups | 1<<quietVisible | 1<<quietInFlight | 1<<quietDelayed | 1<<quietAge

	aws = "AWS/SQS"
	own = "Holdfast/SQS"
)

// Schema describes the metric series of a queue.
var Schema = &metricstore.Schema{
	Name: "queues", Dimensions: []string{"QueueName"}, Keep: 1000, MaxBytes: 52 << 20, Totals: true,
	Columns: []metricstore.Column{
		visible:        {Namespace: aws, Name: "ApproximateNumberOfMessagesVisible", Unit: "Count", Chart: "visible"},
		inFlight:       {Namespace: aws, Name: "ApproximateNumberOfMessagesNotVisible", Unit: "Count", Chart: "in_flight"},
		delayed:        {Namespace: aws, Name: "ApproximateNumberOfMessagesDelayed", Unit: "Count"},
		age:            {Namespace: aws, Name: "ApproximateAgeOfOldestMessage", Unit: "Seconds"},
		ageWithPoison:  {Chart: "oldest_seconds", Max: true},
		groupsInFlight: {Namespace: aws, Name: "ApproximateNumberOfGroupsWithInflightMessages", Unit: "Count"},
		noisyGroups:    {Namespace: aws, Name: "ApproximateNumberOfNoisyGroups", Unit: "Count"},
		quietVisible:   {Namespace: aws, Name: "ApproximateNumberOfMessagesVisibleInQuietGroups", Unit: "Count"},
		quietInFlight:  {Namespace: aws, Name: "ApproximateNumberOfMessagesNotVisibleInQuietGroups", Unit: "Count"},
		quietDelayed:   {Namespace: aws, Name: "ApproximateNumberOfMessagesDelayedInQuietGroups", Unit: "Count"},
		quietAge:       {Namespace: aws, Name: "ApproximateAgeOfOldestMessageInQuietGroups", Unit: "Seconds"},
		poison:         {Namespace: own, Name: "PoisonMessages", Unit: "Count"},
		poisonAge:      {Namespace: own, Name: "AgeOfOldestPoisonMessage", Unit: "Seconds"},
		sent:           {Namespace: aws, Name: "NumberOfMessagesSent", Unit: "Count", Kind: metricstore.Counter, Chart: "sent"},
		sentSize:       {Namespace: aws, Name: "SentMessageSize", Unit: "Bytes", Kind: metricstore.Size, Count: sent},
		received:       {Namespace: aws, Name: "NumberOfMessagesReceived", Unit: "Count", Kind: metricstore.Counter, Chart: "received"},
		deleted:        {Namespace: aws, Name: "NumberOfMessagesDeleted", Unit: "Count", Kind: metricstore.Counter, Chart: "deleted"},
		emptyReceives:  {Namespace: aws, Name: "NumberOfEmptyReceives", Unit: "Count", Kind: metricstore.Increment},
		deduplicated:   {Namespace: aws, Name: "NumberOfDeduplicatedSentMessages", Unit: "Count", Kind: metricstore.Counter},
		moved:          {Namespace: own, Name: "DeadLetterMoves", Unit: "Count", Kind: metricstore.Counter, Chart: "moved"},
		expired:        {Namespace: own, Name: "ExpiredMessages", Unit: "Count", Kind: metricstore.Counter},
	},
}

// Part returns the metrics of SQS.
func Part() metricrecorder.Part {
	return metricrecorder.Part{Sources: []metricrecorder.Source{{Schema: Schema, Read: read, TakeLocal: takeEmptyReceives}}}
}

func read(_ context.Context, node metricrecorder.Node) ([]metricstore.Reading, error) {
	var count int
	node.Machine.View(func(v raftfsm.View) { count = v.Queues().QueueCount() })
	readings := make([]metricstore.Reading, 0, count)
	deduplicatesRetries := node.Machine.Settings().Rules.SendRetryWindow > 0
	var page []sqs.QueueCensus // starts with the previous page's last queue, which serves as the cursor
	for {
		cursor, now := len(page), node.Now()
		node.Machine.View(func(v raftfsm.View) { page = v.Queues().ContinueCensus(page, pageSize, now) })
		for i := cursor; i < len(page); i++ {
			r := Reading(&page[i], now)
			if deduplicatesRetries {
				r.Omit &^= 1 << deduplicated
			}
			readings = append(readings, r)
		}
		if len(page)-cursor < pageSize {
			return readings, nil
		}
		page = append(page[:0], page[len(page)-1])
	}
}

// Reading converts a queue's statistics into a metric reading. All counters are replicated and included in snapshots.
func Reading(q *sqs.QueueCensus, now sqs.Time) metricstore.Reading {
	secondsSince := func(t sqs.Time) uint64 {
		if t == 0 || t > now {
			return 0
		}
		return uint64(now.Sub(t).Seconds())
	}
	r := metricstore.Reading{
		Account: q.Queue.Account, Dimensions: []string{q.Queue.Name}, Incarnation: q.Incarnation,
		Backlog: uint64(q.Visible + q.InFlight + q.Delayed),
		Omit:    1<<groupsInFlight | 1<<deduplicated,
		Values: []uint64{
			visible: uint64(q.Visible), inFlight: uint64(q.InFlight), delayed: uint64(q.Delayed),
			age: secondsSince(q.OldestSentAt), ageWithPoison: secondsSince(q.EarliestSentAt()),
			groupsInFlight: uint64(q.GroupsInFlight), noisyGroups: uint64(q.NoisyGroups),
			quietVisible: uint64(q.Quiet.Visible), quietInFlight: uint64(q.Quiet.InFlight), quietDelayed: uint64(q.Quiet.Delayed),
			quietAge: secondsSince(q.Quiet.OldestSentAt),
			poison:   uint64(q.Poison.Count), poisonAge: secondsSince(q.Poison.OldestSentAt),
			sent: q.Sent, sentSize: q.SentBytes, received: q.Received, deleted: q.Deleted,
			deduplicated: q.Deduplicated, moved: q.Moved, expired: q.Expired,
		},
	}
	if sqs.IsFIFO(q.Queue.Name) {
		r.Omit = fairQueueColumns
	}
	return r
}

func takeEmptyReceives(node metricrecorder.Node) (counts []metricrecorder.Count) {
	for queue, n := range node.LongPolls.TakeEmptyReceives() {
		counts = append(counts, metricrecorder.Count{Account: queue.Account, Dimensions: []string{queue.Name}, Column: emptyReceives, Value: n})
	}
	return counts
}
