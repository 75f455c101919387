package admin

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
)

// collector exports a node's metrics, reading the node once per scrape. It keeps no counters of its own: all values
// come from the node.
type collector struct{ server *server }

func description(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("holdfast_"+name, help, nil, nil)
}

// metric describes one unlabeled node metric and how to read its value.
type metric struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
	of   func(s *cluster.Status, m *cluster.Metrics) float64
}

var nodeMetrics = []metric{
	{
		description("raft_term", "Current Raft term."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Term) },
	},
	{
		description("raft_commit_index", "Index of the last Raft log entry known to be committed."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.Commit) }),
	},
	{
		description("raft_applied_index", "Index of the last Raft log entry applied to the state machine."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.Applied) }),
	},
	{
		description("raft_snapshot_index", "Raft log index of the latest snapshot."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.Snapshot) }),
	},
	{
		description("raft_log_bytes", "Size of the Raft log on disk."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.LogBytes) }),
	},
	{
		description("raft_is_leader", "1 if this node is the leader, otherwise 0."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return oneIf(s.Role == "leader") },
	},
	{
		description("raft_leader_changes_total", "Leader changes observed by this process."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.LeaderChanges) },
	},
	{
		description("raft_entries_total", "Raft log entries proposed."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.Entries) },
	},
	{
		description("raft_entry_bytes_total", "Total size of the Raft log entries proposed."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.EntryBytes) },
	},
	{
		description("raft_commands_total", "Commands in the proposed Raft log entries. One entry can batch several commands."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.Commands) },
	},
	{
		description("raft_snapshots_total", "Snapshots taken."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.Snapshots) },
	},
	{
		description("raft_snapshot_seconds_total", "Time spent taking snapshots, most of it in the background."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return m.SnapshotTime.Seconds() },
	},
	{
		description("raft_apply_seconds_total", "Time spent applying Raft log entries. Apply is serial, so a rate of 1 is its limit."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return m.ApplyTime.Seconds() },
	},
	{
		description("refused_commands_total", "Commands that timed out under backpressure."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.Refused) },
	},
	{
		description("panics_total", "Panics recovered while applying commands. A panic in a queue or topic takes that resource out of service."), prometheus.CounterValue,
		func(_ *cluster.Status, m *cluster.Metrics) float64 { return float64(m.Panics) },
	},
	{
		description("parked_polls", "Long polls that are waiting for a message."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.ParkedPolls) }),
	},
	{
		description("pending_body_bytes", "Size of the message bodies that are not yet in a snapshot."), prometheus.GaugeValue,
		ofGroup(func(g *cluster.GroupStatus) float64 { return float64(g.PendingBytes) }),
	},
	{
		description("disk_free_bytes", "Free space on the file system of the data directory."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.FreeBytes) },
	},
	{
		description("disk_reserve_bytes", "Free disk space below which sends are throttled."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.ReserveBytes) },
	},
	{
		description("damaged_files", "Snapshot files and segments that are damaged and not repaired yet."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.DamagedFiles) },
	},
	{
		description("repairs_total", "Times that this node has repaired damaged files."), prometheus.CounterValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.Repairs) },
	},
	{
		description("scrubs_total", "Background scrubs of the log, the snapshot and the segments that have finished."), prometheus.CounterValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.Scrubs) },
	},
	{
		description("scrubbed_bytes_total", "Bytes read by background scrubs."), prometheus.CounterValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Disk.ScrubbedBytes) },
	},
	{
		description("encrypted", "1 if this node's data directory is encrypted, otherwise 0."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return oneIf(s.Encrypted) },
	},
	{
		description("memory_heap_bytes", "Live heap size after the last garbage collection, without request and response buffers."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Memory.HeapBytes) },
	},
	{
		description("memory_limit_bytes", "Heap size above which sends are throttled."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return float64(s.Memory.LimitBytes) },
	},
	{
		description("ready", "1 if this node is ready to serve requests, otherwise 0."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return oneIf(s.Ready) },
	},
	{
		description("clock_offset_seconds", "Offset of this node's wall clock from cluster time; positive if the wall clock is ahead."), prometheus.GaugeValue,
		func(s *cluster.Status, _ *cluster.Metrics) float64 { return s.Time.WallOffset.Seconds() },
	},
}

func ofGroup(f func(*cluster.GroupStatus) float64) func(*cluster.Status, *cluster.Metrics) float64 {
	return func(s *cluster.Status, _ *cluster.Metrics) float64 {
		if len(s.Groups) == 0 {
			return 0
		}
		return f(&s.Groups[0])
	}
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

var (
	sendsHeldDescription = prometheus.NewDesc("holdfast_sends_held",
		"1 while sends and other requests that grow the state are throttled for this reason.", []string{"reason"}, nil)
	nearLimitDescription = prometheus.NewDesc("holdfast_near_limit",
		"1 while this node is near or at a limit that throttles sends.", []string{"limit"}, nil)
	nearCapacityDescription = prometheus.NewDesc("holdfast_near_capacity",
		"1 while this stage of the node is nearly saturated: apply, commit or snapshot.", []string{"stage"}, nil)
	memberUpDescription = prometheus.NewDesc("holdfast_member_up",
		"1 if the member is reachable from this node, or is this node.", []string{"member"}, nil)
	memberLagDescription = prometheus.NewDesc("holdfast_member_lag_entries",
		"Raft log entries that this node has applied but the member has not.", []string{"member"}, nil)
	standbyLagDescription = prometheus.NewDesc("holdfast_standby_lag_seconds",
		"Upper bound on the age of the oldest acknowledged write that the standby has not applied. Only the leader reports it.", []string{"member"}, nil)
	droppedDescription = prometheus.NewDesc("holdfast_dropped_messages_total",
		"Messages and deliveries dropped without an explicit request. Every node reports the cluster-wide count.", []string{"cause"}, nil)
	buildDescription = prometheus.NewDesc("holdfast_build_info",
		"Always 1. The labels give the node's name and Holdfast version.", []string{"member", "version"}, nil)
)

// collectConditions exports this node's view of throttling, limits and member health. Every reason, limit and member
// gets a series, even while it is healthy.
func collectConditions(out chan<- prometheus.Metric, s *cluster.Status) {
	for _, reason := range cluster.HoldReasons() {
		held := oneIf(slices.Contains(s.Held, reason))
		out <- prometheus.MustNewConstMetric(sendsHeldDescription, prometheus.GaugeValue, held, reason)
	}
	for _, limit := range cluster.WarnedLimits() {
		out <- prometheus.MustNewConstMetric(nearLimitDescription, prometheus.GaugeValue, oneIf(slices.Contains(s.Near, limit)), limit)
	}
	for _, stage := range cluster.CapacityStages() {
		out <- prometheus.MustNewConstMetric(nearCapacityDescription, prometheus.GaugeValue, oneIf(s.NearCapacity[stage] > 0), stage)
	}
	for _, m := range s.Members {
		out <- prometheus.MustNewConstMetric(memberUpDescription, prometheus.GaugeValue, oneIf(m.Up), m.Name)
		out <- prometheus.MustNewConstMetric(memberLagDescription, prometheus.GaugeValue, float64(m.LagEntries), m.Name)
		if m.Standby && s.Role == "leader" {
			out <- prometheus.MustNewConstMetric(standbyLagDescription, prometheus.GaugeValue, m.StandbyLag.Seconds(), m.Name)
		}
	}
}

var fsyncDescription = description("wal_fsync_seconds", "Latency of writing and syncing Raft log entries.")

// Describe implements prometheus.Collector. It sends no descriptions, which makes this an unchecked collector: the
// registry then accepts queue and topic series with either the leader's or a follower's label set. Each scrape uses
// only one of the two.
func (c *collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c *collector) Collect(out chan<- prometheus.Metric) {
	status, metrics := c.server.Node.Status(), c.server.Node.Metrics()
	for _, m := range nodeMetrics {
		out <- prometheus.MustNewConstMetric(m.desc, m.kind, m.of(&status, &metrics))
	}
	out <- prometheus.MustNewConstMetric(buildDescription, prometheus.GaugeValue, 1, status.Node, status.Version)
	collectConditions(out, &status)
	for cause, n := range status.Drops.All {
		out <- prometheus.MustNewConstMetric(droppedDescription, prometheus.CounterValue, float64(n), cause.String())
	}
	out <- newHistogram(fsyncDescription, metrics.Fsyncs)
	scrape := adminapi.Scrape{Status: &status, Metrics: &metrics, Leader: status.Role == "leader", Limit: c.server.MetricsQueues}
	for _, part := range c.server.parts {
		if part.Collect != nil {
			part.Collect(out, scrape)
		}
	}
	if scrape.Leader {
		c.server.collectFindings(out, scrape.Limit)
	}
}

// newHistogram converts h to a Prometheus histogram, whose buckets are cumulative.
func newHistogram(desc *prometheus.Desc, h cluster.Histogram) prometheus.Metric {
	buckets := make(map[float64]uint64, len(h.Bounds))
	total := uint64(0)
	for i, count := range h.Counts {
		total += count
		if i < len(h.Bounds) {
			buckets[h.Bounds[i].Seconds()] = total
		}
	}
	return prometheus.MustNewConstHistogram(desc, total, h.Sum.Seconds(), buckets)
}

// certificateCollector exports the expiry time of each TLS certificate.
type certificateCollector struct{ certificates func() []Certificate }

var notAfterDescription = prometheus.NewDesc("holdfast_certificate_not_after_seconds",
	"Expiration of the peer, peer-ca, api or admin certificate, as Unix time.", []string{"certificate"}, nil)

// Describe implements prometheus.Collector.
func (c *certificateCollector) Describe(out chan<- *prometheus.Desc) { out <- notAfterDescription }

// Collect implements prometheus.Collector.
func (c *certificateCollector) Collect(out chan<- prometheus.Metric) {
	for _, certificate := range c.certificates() {
		out <- prometheus.MustNewConstMetric(notAfterDescription, prometheus.GaugeValue,
			float64(certificate.NotAfter.Unix()), certificate.Name)
	}
}
