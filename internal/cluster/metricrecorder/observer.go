package metricrecorder

import (
	"cmp"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/raftfsm"
)

// Observer is a raftfsm.Observer that writes the metric data emitted by services to a store. It also notifies the store
// when an account is deleted, and when a snapshot restore has skipped log entries.
type Observer struct{ Store *metricstore.Store }

// Emitted implements raftfsm.Observer.
func (o Observer) Emitted(v raftfsm.View, events []any) {
	var data []metricstore.Datum
	length := v.Settings().Minute
	for _, event := range events {
		if deleted, ok := event.(iam.DeleteAccount); ok {
			o.eraseDeletedAccounts(v)
			data = slices.DeleteFunc(data, func(d metricstore.Datum) bool { return d.Metric.Account == deleted.ID })
		}
		batch, _ := event.(metricdata.Batch)
		for _, d := range batch.Data {
			metric := metricstore.Metric{Account: batch.Account, Namespace: d.Metric.Namespace, Name: d.Metric.Name}
			for _, dimension := range d.Metric.Dimensions {
				metric.Dimensions = append(metric.Dimensions, metricstore.Dimension(dimension))
			}
			data = append(data, metricstore.Datum{
				Metric: metric, Unit: d.Unit, Minute: metricstore.MinuteOf(cmp.Or(d.At, v.Now()), length),
				Stats: metricstore.Stats{Count: d.Count, Sum: d.Sum, Min: d.Min, Max: d.Max},
			})
		}
	}
	o.Store.Put(v.Applied(), metricstore.MinuteOf(v.Now(), length), data)
}

// Restored implements raftfsm.Observer.
func (o Observer) Restored(v raftfsm.View) {
	o.eraseDeletedAccounts(v)
	o.Store.Restored(v.Applied(), metricstore.MinuteOf(v.Now(), v.Settings().Minute))
}

func (o Observer) eraseDeletedAccounts(v raftfsm.View) {
	for account, at := range v.Identities().DeletedAccounts() {
		o.Store.EraseAccount(account, at, metricstore.MinuteOf(at, v.Settings().Minute))
	}
}
