package cloudwatchadmin

import (
	"cmp"
	"context"
	"slices"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// rediscoveryMinutes is how long a new leader may take to rediscover the problems that only the leader can detect, such
// as a function that has been unreachable for a minute.
const rediscoveryMinutes = 2

var (
	findingsColumn = metricstore.Column{Namespace: "Holdfast", Name: "Findings", Unit: "Count", Kind: metricstore.Gauge}
	findingsSchema = &metricstore.Schema{
		Name: "findings", Dimensions: []string{"Severity"}, Columns: []metricstore.Column{findingsColumn}, OnDemand: true,
	}
)

// FindingsSource declares the Findings metric. The metric is recorded as unknown until New has been called.
func FindingsSource() metricrecorder.Source { return metricrecorder.Source{Schema: findingsSchema} }

// findingsReader samples the Findings metric. It runs on every node, so that a new leader already has the history.
type findingsReader struct {
	*service
	term     uint64
	termSeen sqs.Time
}

func (r *findingsReader) read(ctx context.Context, _ metricrecorder.Node) ([]metricstore.Reading, error) {
	findings, complete := r.port.Findings(ctx)
	now, settings := r.node.Now(), r.node.Settings()
	if term := r.node.Status().Term; term != r.term {
		r.term, r.termSeen = term, now
	}
	sample := findingsSample{
		findings: findings, complete: complete, clusterAccount: settings.Account,
		newLeader: now.Sub(r.termSeen) < rediscoveryMinutes*settings.Minute,
	}
	return sample.readings(r.alarms()), nil
}

// findingsSample is what a node knows about the findings of the cluster.
type findingsSample struct {
	findings       []trouble.Finding
	complete       bool
	newLeader      bool
	clusterAccount string // account that is charged with findings that have no account of their own
}

type findingsSeries struct {
	account  string
	severity trouble.Severity
}

// readings counts the findings for each series that an alarm watches. If findings may be missing, the count is a lower
// bound: a positive count can still raise an alarm, but a zero is omitted so that it cannot clear an alarm.
func (s findingsSample) readings(alarms []*cloudwatch.Alarm) (readings []metricstore.Reading) {
	counts, raised, notified := map[findingsSeries]uint64{}, map[findingsSeries]bool{}, map[trouble.Subject]bool{}
	for _, a := range alarms {
		for _, series := range watchedFindings(a) {
			raised[series] = raised[series] || a.Status.Value == cloudwatch.StateAlarm
			for _, action := range actionsOf(a) {
				notified[trouble.Subject{Type: trouble.TopicSubject, Account: a.Account, Name: action.Topic}] = true
			}
		}
	}
	for _, f := range s.findings {
		// Skip findings about alarms and about the topics that Findings alarms notify, so that an alarm cannot
		// retrigger itself. Also, one misconfigured alarm would keep the count above zero and mask every later finding.
		if f.Subject.Type != AlarmSubject && !notified[f.Subject] {
			counts[findingsSeries{cmp.Or(f.Subject.Account, s.clusterAccount), f.Severity}]++
		}
	}
	for series, isRaised := range raised {
		if n := counts[series]; n > 0 || s.complete && (!s.newLeader || !isRaised) {
			readings = append(readings, metricstore.Reading{Account: series.account, Dimensions: []string{string(series.severity)}, Values: []uint64{n}})
		}
	}
	return readings
}

func watchedFindings(a *cloudwatch.Alarm) (watched []findingsSeries) {
	for _, m := range metricsOf(a) {
		if severity := watchedSeverity(m); isFindings(m) && severity != "" {
			watched = append(watched, findingsSeries{a.Account, severity})
		}
	}
	return watched
}

func isFindings(m metricdata.Metric) bool {
	return m.Namespace == findingsColumn.Namespace && m.Name == findingsColumn.Name
}

// watchedSeverity returns the severity that the dimensions of m select, or "" if Findings has no such series.
func watchedSeverity(m metricdata.Metric) trouble.Severity {
	for _, severity := range []trouble.Severity{trouble.Critical, trouble.Warning} {
		if slices.Equal(m.Dimensions, []metricdata.Dimension{{Name: findingsSchema.Dimensions[0], Value: string(severity)}}) {
			return severity
		}
	}
	return ""
}
