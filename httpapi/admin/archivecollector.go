package admin

import (
	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/sns"
)

// archiveMetrics are exported for each topic that has an archive. Their names follow the scheme of topicMetrics.
var archiveMetrics = []struct {
	name, help string
	kind       prometheus.ValueType
	of         func(a *sns.ArchiveCensus) uint64
}{
	{"approximate_number_of_messages_archived", "Messages in the topic's archive.", prometheus.GaugeValue, func(a *sns.ArchiveCensus) uint64 { return a.Messages }},
	{"approximate_number_of_bytes_archived", "Size of the messages in the archive.", prometheus.GaugeValue, func(a *sns.ArchiveCensus) uint64 { return a.Bytes }},
	{"number_of_messages_archive_processing_total", "Messages added to the archive.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.Archived }},
	{"number_of_bytes_archive_processing_total", "Size of the messages added to the archive.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.ArchivedBytes }},
	{"number_of_replayed_notifications_delivered_total", "Replayed notifications delivered to a queue.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.ReplayDelivered }},
	{"number_of_replayed_notifications_failed_total", "Replayed notifications that could not be delivered to their queue.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.ReplayFailed }},
	{"replay_unreadable_messages_total", "Messages that replays skipped because their bodies are corrupt.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.Unreadable }},
	{"replay_withheld_messages_total", "Messages withheld from a subscription because they were published after its replay's EndingPoint.", prometheus.CounterValue, func(a *sns.ArchiveCensus) uint64 { return a.Withheld }},
	{"replay_backlog_messages", "Archived messages that running replays have not processed yet.", prometheus.GaugeValue, replayBacklog},
}

func replayBacklog(a *sns.ArchiveCensus) (left uint64) {
	for _, r := range a.Replays {
		left += r.Left
	}
	return left
}

func newArchiveDescriptions(fixed prometheus.Labels) (all []*prometheus.Desc) {
	for _, m := range archiveMetrics {
		all = append(all, prometheus.NewDesc("holdfast_sns_"+m.name, m.help, []string{"account", "topic"}, fixed))
	}
	return all
}

func collectArchive(out chan<- prometheus.Metric, descriptions []*prometheus.Desc, t *sns.TopicCensus) {
	if t.Archive == nil {
		return
	}
	for i, m := range archiveMetrics {
		out <- prometheus.MustNewConstMetric(descriptions[i], m.kind, float64(m.of(t.Archive)), t.Topic.Account, t.Topic.Name)
	}
}

// addArchive adds an archive's statistics (a may be nil) to sum, the total of the topics without their own series.
func addArchive(sum *sns.TopicCensus, a *sns.ArchiveCensus) {
	if a == nil {
		return
	}
	if sum.Archive == nil {
		sum.Archive = &sns.ArchiveCensus{}
	}
	sum.Archive.Add(a)
}
