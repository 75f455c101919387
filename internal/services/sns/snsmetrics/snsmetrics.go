// Package snsmetrics supplies the metrics of topics to the metric history.
package snsmetrics

import (
	"context"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// The column indexes of a topic's metric series.
const (
	pending = iota
	published
	publishSize
	delivered
	failed
	redriven
	redriveFailed
	filtered
	filteredByAttributes
	filteredByBody
	filteredNoAttributes
	filteredInvalidAttributes
	filteredInvalidBody
	archiveMessages
	archiveBytes
	archived
	archivedSize
	replayDelivered
	replayFailed
)

const (
	archiveColumns = 1<<archiveMessages | 1<<archiveBytes | 1<<archived | 1<<archivedSize | 1<<replayDelivered | 1<<replayFailed

	namespace = "AWS/SNS"
)

// Schema describes the metric series of a topic.
var Schema = &metricstore.Schema{
	Name: "topics", Dimensions: []string{"TopicName"}, Keep: 500, MaxBytes: 14 << 20,
	Columns: []metricstore.Column{
		pending:                   {Chart: "jobs"},
		published:                 counter("NumberOfMessagesPublished", "published"),
		publishSize:               {Namespace: namespace, Name: "PublishSize", Unit: "Bytes", Kind: metricstore.Size, Count: published},
		delivered:                 counter("NumberOfNotificationsDelivered", "delivered"),
		failed:                    counter("NumberOfNotificationsFailed", "failed"),
		redriven:                  counter("NumberOfNotificationsRedrivenToDlq", ""),
		redriveFailed:             counter("NumberOfNotificationsFailedToRedriveToDlq", ""),
		filtered:                  counter("NumberOfNotificationsFilteredOut", "filtered"),
		filteredByAttributes:      counter("NumberOfNotificationsFilteredOut-MessageAttributes", ""),
		filteredByBody:            counter("NumberOfNotificationsFilteredOut-MessageBody", ""),
		filteredNoAttributes:      counter("NumberOfNotificationsFilteredOut-NoMessageAttributes", ""),
		filteredInvalidAttributes: counter("NumberOfNotificationsFilteredOut-InvalidAttributes", ""),
		filteredInvalidBody:       counter("NumberOfNotificationsFilteredOut-InvalidMessageBody", ""),
		archiveMessages:           {Namespace: namespace, Name: "ApproximateNumberOfMessagesArchived", Unit: "Count"},
		archiveBytes:              {Namespace: namespace, Name: "ApproximateNumberOfBytesArchived", Unit: "Bytes"},
		archived:                  counter("NumberOfMessagesArchiveProcessing", ""),
		archivedSize:              {Namespace: namespace, Name: "NumberOfBytesArchiveProcessing", Unit: "Bytes", Kind: metricstore.Size, Count: archived},
		replayDelivered:           counter("NumberOfReplayedNotificationsDelivered", ""),
		replayFailed:              counter("NumberOfReplayedNotificationsFailed", ""),
	},
}

func counter(name, chart string) metricstore.Column {
	return metricstore.Column{Namespace: namespace, Name: name, Unit: "Count", Kind: metricstore.Counter, Chart: chart}
}

// Part returns the metrics of SNS.
func Part() metricrecorder.Part {
	return metricrecorder.Part{Sources: []metricrecorder.Source{{Schema: Schema, Read: read}}}
}

func read(_ context.Context, node metricrecorder.Node) ([]metricstore.Reading, error) {
	var topics []sns.TopicCensus
	var deliveries []sns.JobCensus
	node.Machine.View(func(v raftfsm.View) { topics, deliveries = v.Topics().Census(), v.Topics().JobCensus() })
	return Readings(topics, deliveries), nil
}

// Readings converts the statistics of topics and of their deliveries into metric readings. All of the counters are
// replicated and included in snapshots.
func Readings(topics []sns.TopicCensus, deliveries []sns.JobCensus) []metricstore.Reading {
	byTopic := map[sns.TopicKey][]sns.JobCensus{}
	for _, d := range deliveries {
		byTopic[d.Topic] = append(byTopic[d.Topic], d)
	}
	readings := make([]metricstore.Reading, len(topics))
	for i := range topics {
		readings[i] = reading(&topics[i], byTopic[topics[i].Topic])
	}
	return readings
}

func reading(t *sns.TopicCensus, byProtocol []sns.JobCensus) metricstore.Reading {
	r := metricstore.Reading{Account: t.Topic.Account, Dimensions: []string{t.Topic.Name}, Incarnation: uint64(t.CreatedAt)}
	a := t.Archive
	if a == nil {
		a, r.Omit = new(sns.ArchiveCensus), archiveColumns
	}
	r.Values = []uint64{
		published: t.Published, publishSize: t.PublishBytes,
		delivered: t.Delivered + t.Texts, failed: t.Failed, redriven: t.Redriven, redriveFailed: t.RedriveFailed,
		filtered: t.Filtered, filteredByAttributes: t.FilteredByAttributes, filteredByBody: t.FilteredByBody,
		filteredNoAttributes: t.FilteredNoAttributes, filteredInvalidAttributes: t.FilteredInvalidAttributes, filteredInvalidBody: t.FilteredInvalidBody,
		archiveMessages: a.Messages, archiveBytes: a.Bytes, archived: a.Archived, archivedSize: a.ArchivedBytes,
		replayDelivered: a.ReplayDelivered, replayFailed: a.ReplayFailed,
	}
	for _, d := range byProtocol {
		r.Values[pending] += uint64(d.Jobs)
		r.Values[delivered] += d.Delivered
		r.Values[failed] += d.Failed
		r.Values[redriven] += d.Redriven
		r.Values[redriveFailed] += d.RedriveFailed
	}
	r.Backlog = r.Values[pending]
	return r
}
