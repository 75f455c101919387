package cloudwatch

import (
	"math"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

func enumFields[T ~string](f *fields.Walk, v T) T { return T(f.Name(string(v))) }

func floatFields(f *fields.Walk, v float64) float64 {
	return math.Float64frombits(f.U64(math.Float64bits(v)))
}

func keyFields(f *fields.Walk, k Key) Key { return Key{f.Text(k.Account), f.Text(k.Name)} }

func dimensionFields(f *fields.Walk, d metricdata.Dimension) metricdata.Dimension {
	return metricdata.Dimension{Name: f.Text(d.Name), Value: f.Text(d.Value)}
}

func metricFields(f *fields.Walk, m metricdata.Metric) metricdata.Metric {
	m.Namespace = f.Text(m.Namespace)
	m.Name = f.Text(m.Name)
	m.Dimensions = fields.Slice(f, m.Dimensions, dimensionFields)
	return m
}

func metricStatFields(f *fields.Walk, s metricdata.MetricStat) metricdata.MetricStat {
	s.Metric = metricFields(f, s.Metric)
	s.Period = f.Int(s.Period)
	s.Stat = f.Text(s.Stat)
	s.Unit = f.Text(s.Unit)
	return s
}

func queryFields(f *fields.Walk, q metricdata.Query) metricdata.Query {
	q.ID = f.Text(q.ID)
	q.MetricStat = fields.Optional(f, q.MetricStat, metricStatFields)
	q.Expression = f.Text(q.Expression)
	q.Label = f.Text(q.Label)
	q.ReturnData = f.Bool(q.ReturnData)
	q.Period = f.Int(q.Period)
	q.AccountID = f.Text(q.AccountID)
	return q
}

func configFields(f *fields.Walk, c Config) Config {
	c.Description = f.Text(c.Description)
	c.ActionsEnabled = f.Bool(c.ActionsEnabled)
	c.OKActions = fsm.TextsFields(f, c.OKActions)
	c.AlarmActions = fsm.TextsFields(f, c.AlarmActions)
	c.InsufficientDataActions = fsm.TextsFields(f, c.InsufficientDataActions)
	c.Stat = metricStatFields(f, c.Stat)
	c.Metrics = fields.Slice(f, c.Metrics, queryFields)
	c.EvaluationPeriods = f.Int(c.EvaluationPeriods)
	c.DatapointsToAlarm = f.Int(c.DatapointsToAlarm)
	c.Threshold = floatFields(f, c.Threshold)
	c.Comparison = enumFields(f, c.Comparison)
	c.TreatMissingData = enumFields(f, c.TreatMissingData)
	return c
}

func statusFields(f *fields.Walk, s Status) Status {
	return Status{enumFields(f, s.Value), f.Text(s.Reason), f.Text(s.ReasonData)}
}

func alarmFields(f *fields.Walk, a Alarm) Alarm {
	a.Key = keyFields(f, a.Key)
	a.Config = configFields(f, a.Config)
	a.Tags = fsm.TagsFields(f, a.Tags)
	a.Status = statusFields(f, a.Status)
	a.Revision = f.U64(a.Revision)
	a.ConfigUpdated = a.ConfigUpdated.Walk(f)
	a.StateUpdated = a.StateUpdated.Walk(f)
	a.WindowEnd = fields.Time(f, a.WindowEnd)
	a.HonorsDeny = semantics.WalkHonorsDeny(f, a.HonorsDeny)
	return a
}

func historyItemFields(f *fields.Walk, i HistoryItem) HistoryItem {
	i.Key = keyFields(f, i.Key)
	i.Sequence = f.U64(i.Sequence)
	i.Time = i.Time.Walk(f)
	i.Event = enumFields(f, i.Event)
	i.Old = statusFields(f, i.Old)
	i.New = statusFields(f, i.New)
	i.Action = f.Text(i.Action)
	i.Failure = f.Text(i.Failure)
	return i
}

func stateChangeFields(f *fields.Walk, c stateChange) stateChange {
	return stateChange{keyFields(f, c.Key), f.U64(c.revision), statusFields(f, c.old), statusFields(f, c.new), c.oldSince.Walk(f), c.newSince.Walk(f)}
}

func transitionFields(f *fields.Walk, t Transition) Transition {
	t.Key = keyFields(f, t.Key)
	t.Revision = f.U64(t.Revision)
	t.WindowEnd = fields.Time(f, t.WindowEnd)
	t.Status = statusFields(f, t.Status)
	t.Notification = Notification{f.Text(t.Notification.Subject), f.Text(t.Notification.Message)}
	return t
}

func putFields(f *fields.Walk, c PutAlarm) PutAlarm {
	return PutAlarm{keyFields(f, c.Key), configFields(f, c.Config), fsm.TagsFields(f, c.Tags), f.Text(c.Reason)}
}

func deleteFields(f *fields.Walk, c DeleteAlarms) DeleteAlarms {
	return DeleteAlarms{f.Text(c.Account), fsm.TextsFields(f, c.Names)}
}

func setActionsEnabledFields(f *fields.Walk, c SetActionsEnabled) SetActionsEnabled {
	return SetActionsEnabled{f.Text(c.Account), fsm.TextsFields(f, c.Names), f.Bool(c.Enabled)}
}

func tagFields(f *fields.Walk, c TagAlarm) TagAlarm {
	return TagAlarm{keyFields(f, c.Key), fsm.TagsFields(f, c.Set), fsm.TextsFields(f, c.Remove)}
}

func setStateFields(f *fields.Walk, c SetAlarmState) SetAlarmState {
	return SetAlarmState{transitionFields(f, c.Transition)}
}

func recordTransitionsFields(f *fields.Walk, c RecordTransitions) RecordTransitions {
	return RecordTransitions{fields.Slice(f, c.Transitions, transitionFields)}
}

func recordedFields(f *fields.Walk, r Recorded) Recorded {
	r.Applied = f.Int(r.Applied)
	if f.Since(semantics.DenyVersion) {
		r.Left = f.Int(r.Left)
	}
	return r
}

func getFields(f *fields.Walk, c GetAlarm) GetAlarm { return GetAlarm{keyFields(f, c.Key)} }

func listAlarmsFields(f *fields.Walk, c ListAlarms) ListAlarms {
	c.Account = f.Text(c.Account)
	c.Names = fsm.TextsFields(f, c.Names)
	c.Prefix = f.Text(c.Prefix)
	c.State = enumFields(f, c.State)
	c.ActionPrefix = f.Text(c.ActionPrefix)
	c.Metric = fields.Optional(f, c.Metric, metricFields)
	c.After = f.Text(c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func alarmPageFields(f *fields.Walk, p AlarmPage) AlarmPage {
	return AlarmPage{fields.Slice(f, p.Alarms, alarmFields), f.Bool(p.More)}
}

func listHistoryFields(f *fields.Walk, c ListHistory) ListHistory {
	c.Account = f.Text(c.Account)
	c.Name = f.Text(c.Name)
	c.Type = enumFields(f, c.Type)
	c.Start = fields.Time(f, c.Start)
	c.End = fields.Time(f, c.End)
	c.Ascending = f.Bool(c.Ascending)
	c.After = f.U64(c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func historyPageFields(f *fields.Walk, p HistoryPage) HistoryPage {
	return HistoryPage{fields.Slice(f, p.Items, historyItemFields), f.Bool(p.More)}
}

func errorFields(f *fields.Walk, e Error) Error { return Error{f.Text(e.Code)} }
