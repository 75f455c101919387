package admin_test

import (
	"io"
	"log/slog"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/jepsen/manual/table"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestDocsMetrics(t *testing.T) {
	tables := map[string][][]string{
		"holdfast_":     {{"name", "type", "labels", "meaning"}},
		"holdfast_sqs_": {{"name", "type", "labels", "meaning", "CloudWatch"}},
		"holdfast_sns_": {{"name", "type", "labels", "meaning", "CloudWatch"}},
	}
	family := regexp.MustCompile(`# HELP (holdfast_(?:s[qn]s_)?)(\w+) (.*)\n# TYPE \w+ (\w+)\n((?:[^#].*\n)+)`)
	for _, match := range family.FindAllStringSubmatch(scrapeEverything(t), -1) {
		prefix, name, help, kind, samples := match[1], match[2], match[3], match[4], match[5]
		row := []string{table.Code(prefix + name), kind, strings.Join(labelNames(samples), ", "), help, cloudWatchName(name)}
		tables[prefix] = append(tables[prefix], row[:len(tables[prefix][0])])
	}
	for prefix, rows := range tables {
		table.Check(t, "../../docs/metrics.md", strings.TrimSuffix(prefix, "_"), rows)
	}
}

// labelNames returns the label names in the samples of a metric, including labels with empty values, such as account in
// the aggregated series. It omits the bucket bound "le", and "protocol" if that is always empty.
func labelNames(samples string) (names []string) {
	for _, label := range regexp.MustCompile(`(\w+)="([^"]*)"`).FindAllStringSubmatch(samples, -1) {
		if name, value := label[1], label[2]; name != "le" && (name != "protocol" || value != "") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// cloudWatchName returns the CloudWatch name of a metric, or "" if AWS has no such metric.
func cloudWatchName(metric string) (name string) {
	words := strings.Split(regexp.MustCompile(`_(total|seconds|bytes)$`).ReplaceAllString(metric, ""), "_")
	if !slices.Contains([]string{"number", "approximate", "sent", "publish"}, words[0]) || metric == "number_of_deduplicated_messages_total" {
		return ""
	}
	for _, word := range words {
		if strings.HasSuffix(name, "FilteredOut") {
			name += "-"
		}
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name
}

// damagedTopicNode is a node that reports a finding about a topic.
type damagedTopicNode struct{ *fakeNode }

func (n damagedTopicNode) Checkups() ([]*sqs.Checkup, []*sns.Checkup) {
	queues, _ := n.fakeNode.Checkups()
	var topic sns.Checkup
	topic.Topic, topic.Damaged = n.topics[0].Topic, true
	return queues, []*sns.Checkup{&topic}
}

// scrapeEverything returns the metrics of a node that is set up to emit every series.
func scrapeEverything(t *testing.T) string {
	node, topic := newNode(), sns.TopicKey{Account: own, Name: "t"}
	node.queues = []sqs.QueueCensus{{
		Queue: sqs.QueueKey{Account: own, Name: "q"}, Damaged: true, Counters: sqs.Counters{Sent: 1},
		LongestLock: sqs.LockedGroup{Name: "g", Since: 1}, Noisiest: sqs.NoisyGroup{Name: "g"},
	}}
	node.topics = []sns.TopicCensus{{Topic: topic, Counters: sns.Counters{Published: 1}, Archive: &sns.ArchiveCensus{}}}
	node.status.Members = append(node.status.Members, cluster.MemberStatus{Name: "s1", Standby: true})
	node.jobCensus = []sns.JobCensus{{Topic: topic, Protocol: sns.HTTPS}}
	quotas := iam.SetStorageQuotas{ID: own, Quotas: iam.StorageQuotas{Messages: 1}}
	node.applied, _, _ = iam.New().Apply(iam.Moment{DefaultAccount: own}, iam.Update{Changes: []iam.Change{quotas}})
	metrics := admin.NewMetrics()
	metrics.ObserveRequest("SendMessage", http.StatusOK, 0)
	metrics.ObserveOverQuota(own, "rate")
	log := audit.New(io.Discard, audit.Config{})
	defer log.Close(t.Context())
	handler := admin.New(admin.Config{
		Access: insecure, Node: damagedTopicNode{node}, Metrics: metrics, MetricsQueues: 1, Logger: slog.New(slog.DiscardHandler),
		Certificates: certificates, Audit: log, Backups: func() backup.Status { return backup.Status{} },
	})
	return call(t, handler, http.MethodGet, "/metrics", "", http.StatusOK)
}
