package cloudwatch

import (
	"strconv"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// This file writes the detail of an alarm's events (CloudWatch user guide, "Alarm events and EventBridge"). It runs
// during apply, so any change to the output needs a new state version.

func (w *jsonWriter) stateChange(a *Alarm, c *stateChange) {
	w.string("alarmName", a.Name)
	w.state("state", c.new, c.newSince)
	w.state("previousState", c.old, c.oldSince)
	w.object("configuration", func() {
		w.metrics(a)
		w.optional("description", a.Description)
	})
}

// configurationChange writes a creation, update or deletion. old is set only for an update.
func (w *jsonWriter) configurationChange(operation string, old, a *Alarm) {
	w.string("alarmName", a.Name)
	w.string("operation", operation)
	w.state("state", Status{Value: a.Status.Value}, a.StateUpdated)
	w.object("configuration", func() { w.configuration(a) })
	if old != nil {
		w.object("previousConfiguration", func() { w.configuration(old) })
	}
}

func (w *jsonWriter) state(name string, s Status, since clustertime.Time) {
	w.object(name, func() {
		w.string("value", string(s.Value))
		w.optional("reason", s.Reason)
		w.optional("reasonData", s.ReasonData)
		w.timestamp(since)
	})
}

func (w *jsonWriter) timestamp(t clustertime.Time) {
	w.string("timestamp", time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05.000-0700"))
}

func (w *jsonWriter) configuration(a *Alarm) {
	w.count("evaluationPeriods", a.EvaluationPeriods)
	w.count("datapointsToAlarm", a.DatapointsToAlarm)
	w.literal("threshold", strconv.FormatFloat(a.Threshold, 'f', -1, 64))
	w.string("comparisonOperator", string(a.Comparison))
	w.optional("treatMissingData", string(a.TreatMissingData))
	w.metrics(a)
	w.string("alarmName", a.Name)
	w.optional("description", a.Description)
	w.literal("actionsEnabled", strconv.FormatBool(a.ActionsEnabled))
	w.timestamp(a.ConfigUpdated)
	w.strings("okActions", a.OKActions)
	w.strings("alarmActions", a.AlarmActions)
	w.strings("insufficientDataActions", a.InsufficientDataActions)
}

func (w *jsonWriter) metrics(a *Alarm) {
	queries := a.Queries()
	if len(a.Metrics) == 0 { // AWS gives a single metric a UUID
		queries[0].ID = sns.MessageID(target.NewID(a.Account, a.Name)).String()
	}
	w.array("metrics", func() {
		for _, q := range queries {
			w.object("", func() {
				w.string("id", q.ID)
				if q.MetricStat != nil {
					w.object("metricStat", func() { w.metricStat(q.MetricStat) })
				}
				w.optional("expression", q.Expression)
				w.optional("label", q.Label)
				w.optional("accountId", q.AccountID)
				w.literal("returnData", strconv.FormatBool(q.ReturnData))
				w.count("period", q.Period)
			})
		}
	})
}

func (w *jsonWriter) metricStat(s *metricdata.MetricStat) {
	w.object("metric", func() {
		w.string("namespace", s.Metric.Namespace)
		w.string("name", s.Metric.Name)
		w.object("dimensions", func() {
			for _, d := range s.Metric.Sorted().Dimensions {
				w.string(d.Name, d.Value)
			}
		})
	})
	w.count("period", s.Period)
	w.string("stat", s.Stat)
	w.optional("unit", s.Unit)
}
