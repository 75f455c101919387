package cloudwatchapi

import (
	"context"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/pure/clustertime"
)

// closeDelay is the longest time that a minute normally takes to appear in the metric store after it ends.
const closeDelay = 2 * time.Second

func minuteOf(r *awsapi.Request, t time.Time) metricstore.Minute {
	return metricstore.MinuteOf(clustertime.Time(t.UnixMilli()), r.Settings.Minute)
}

func timeOfMinute(r *awsapi.Request, m metricstore.Minute) time.Time {
	return time.UnixMilli(int64(m.Start(r.Settings.Minute))).UTC()
}

func currentMinute(r *awsapi.Request) metricstore.Minute {
	return metricstore.MinuteOf(r.State.Now(), r.Settings.Minute)
}

// awaitRange returns the minutes that overlap the interval from start to end. It first waits until the store has all
// acknowledged PutMetricData calls and the minute that just ended. Otherwise an autoscaler that asks for the last full
// minute would mistake an empty response for an idle queue.
func awaitRange(r *awsapi.Request, start, end time.Time) (metricquery.Range, error) {
	if err := r.State.Sync(r.Context()); err != nil {
		return metricquery.Range{}, err
	}
	minutes := metricquery.Range{Start: minuteOf(r, start), End: minuteOf(r, end.Add(-time.Millisecond)) + 1, Now: currentMinute(r)}
	if minutes.Start < minutes.Now && minutes.Now <= minutes.End {
		ctx, cancel := context.WithTimeout(r.Context(), closeDelay-r.State.Now().Sub(minutes.Now.Start(r.Settings.Minute)))
		defer cancel()
		awaitClosed(ctx, r.Config.Metrics, minutes.Now-1)
	}
	return minutes, nil
}

func awaitClosed(ctx context.Context, store *metricstore.Store, m metricstore.Minute) {
	for {
		if last, ok := store.Last(); ok && last >= m || !ctxtime.Sleep(ctx, 20*time.Millisecond) {
			return
		}
	}
}

func checkTimes(start, end time.Time, rejection awsapi.Error) error {
	if !start.Before(end) {
		return rejection.With("The parameter StartTime must be less than the parameter EndTime.")
	}
	return nil
}
