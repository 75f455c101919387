package admin

import (
	"cmp"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/sns"
)

// topicMetric is a per-topic metric. It is named after the CloudWatch metric (AWS/SNS namespace) if one exists.
type topicMetric struct {
	name, help string
	protocol   string // protocol of the counted deliveries; empty for all protocols
	kind       prometheus.ValueType
	of         func(t *sns.TopicCensus) uint64
}

// Prometheus requires all series with the same name, including those in jobMetrics, to share one help text.
const (
	helpDelivered     = "Notifications delivered to subscribers."
	helpFailed        = "Notifications that failed permanently."
	helpRedriven      = "Permanently failed notifications moved to a dead-letter queue."
	helpRedriveFailed = "Permanently failed notifications that could not be moved to their dead-letter queue."
)

var topicMetrics = []topicMetric{
	{"number_of_messages_published_total", "Messages published, excluding duplicates.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Published }},
	{"number_of_deduplicated_messages_total", "Duplicate messages published to a FIFO topic.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Deduplicated }},
	{"number_of_notifications_delivered_total", helpDelivered, "sqs", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Delivered }},
	{"number_of_notifications_delivered_total", helpDelivered, "sms", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Texts }},
	{"number_of_notifications_failed_total", helpFailed, "sqs", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Failed }},
	{"number_of_notifications_redriven_to_dlq_total", helpRedriven, "sqs", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Redriven }},
	{"number_of_notifications_failed_to_redrive_to_dlq_total", helpRedriveFailed, "sqs", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.RedriveFailed }},
	{"number_of_notifications_filtered_out_total", "Notifications rejected by a filter policy for any reason.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.Filtered }},
	{"number_of_notifications_filtered_out_message_attributes_total", "Notifications filtered out because the message attributes did not match.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.FilteredByAttributes }},
	{"number_of_notifications_filtered_out_message_body_total", "Notifications filtered out because the message body did not match.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.FilteredByBody }},
	{"number_of_notifications_filtered_out_no_message_attributes_total", "Notifications filtered out because the message had no attributes.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.FilteredNoAttributes }},
	{"number_of_notifications_filtered_out_invalid_attributes_total", "Notifications filtered out because a message attribute was invalid.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.FilteredInvalidAttributes }},
	{"number_of_notifications_filtered_out_invalid_message_body_total", "Notifications filtered out because the message body is not a JSON object.", "", prometheus.CounterValue, func(t *sns.TopicCensus) uint64 { return t.FilteredInvalidBody }},
	{"subscriptions_confirmed", "Confirmed subscriptions.", "", prometheus.GaugeValue, func(t *sns.TopicCensus) uint64 { return uint64(t.Confirmed) }},
	{"subscriptions_pending", "Subscriptions pending confirmation.", "", prometheus.GaugeValue, func(t *sns.TopicCensus) uint64 { return uint64(t.Pending) }},
	{"waiting_publishes", "Published messages whose fan-out to subscriptions is not complete.", "", prometheus.GaugeValue, func(t *sns.TopicCensus) uint64 { return uint64(t.Waiting) }},
}

// topicDescriptions holds the Prometheus descriptors of the per-topic metrics.
type topicDescriptions struct {
	metrics []*prometheus.Desc
	sizes   *prometheus.Desc
	archive []*prometheus.Desc // descriptors of archiveMetrics
}

func newTopicDescriptions(fixed prometheus.Labels) (d topicDescriptions) {
	for _, m := range topicMetrics {
		d.metrics = append(d.metrics, prometheus.NewDesc("holdfast_sns_"+m.name, m.help, []string{"account", "topic", "protocol"}, fixed))
	}
	d.sizes = prometheus.NewDesc("holdfast_sns_publish_size_bytes", "Size of the messages published.", []string{"account", "topic"}, fixed)
	d.archive = newArchiveDescriptions(fixed)
	return d
}

var (
	leaderTopics   = newTopicDescriptions(nil)
	followerTopics = newTopicDescriptions(prometheus.Labels{"role": "follower"})
)

func (s *server) collectSNS(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	topics := capTopics(s.Node.Topics(), scrape.Limit)
	collectTopics(out, topics, scrape.Leader)
	collectJobs(out, capJobs(s.Node.JobCensus(), topics), s.Node.Now(), scrape.Leader)
	collectCourier(out, s.Node.CourierStats())
	for _, m := range scrape.Status.Members {
		if m.Name == scrape.Status.Node {
			out <- prometheus.MustNewConstMetric(signingShare, prometheus.GaugeValue, float64(m.SigningPercent)/100)
		}
	}
}

var signingShare = description("sns_signing_cpu_ratio", "Share of this node's CPU capacity that signing messages has recently taken.")

func collectTopics(out chan<- prometheus.Metric, topics []sns.TopicCensus, leads bool) {
	descriptions := &followerTopics
	if leads {
		descriptions = &leaderTopics
	}
	for i := range topics {
		t := &topics[i]
		for j, m := range topicMetrics {
			out <- prometheus.MustNewConstMetric(descriptions.metrics[j], m.kind, float64(m.of(t)), t.Topic.Account, t.Topic.Name, m.protocol)
		}
		collectArchive(out, descriptions.archive, t)
		if t.Published > 0 {
			out <- prometheus.MustNewConstSummary(descriptions.sizes, t.Published, float64(t.PublishBytes), nil, t.Topic.Account, t.Topic.Name)
		}
	}
}

// capTopics keeps up to limit of the busiest topics and sums the rest into one extra entry.
func capTopics(topics []sns.TopicCensus, limit int) []sns.TopicCensus {
	if len(topics) <= limit {
		return topics
	}
	slices.SortStableFunc(topics, func(a, b sns.TopicCensus) int { return cmp.Compare(b.Published, a.Published) })
	var sum sns.TopicCensus
	sum.Topic.Name = otherQueues
	for _, t := range topics[limit:] {
		sum.Confirmed += t.Confirmed
		sum.Pending += t.Pending
		sum.Waiting += t.Waiting
		sum.Add(t.Counters)
		addArchive(&sum, t.Archive)
	}
	return append(topics[:limit:limit], sum)
}
