package resources

import (
	"cmp"
	"context"
)

const cloudWatchTarget = "GraniteServiceVersion20100801."

// existingAlarm is an alarm as the API describes it.
type existingAlarm struct {
	alarmSettings
	AlarmArn string
}

// applyAlarm replaces an alarm's whole configuration, as PutMetricAlarm does. If the file omits ActionsEnabled, the
// current value is kept, so that reapplying the file at a restart does not undo DisableAlarmActions.
func (a *applier) applyAlarm(ctx context.Context, al *alarm, o *outcome) error {
	for _, action := range al.settings.actions() {
		if err := requireApplied(a.topics[action], "topic", action); err != nil {
			return err
		}
	}
	call := func(ctx context.Context, action string, in, out any) error {
		return a.JSON(ctx, cloudWatchTarget+action, in, out)
	}
	request := al.request(a.TopicARN)
	put := func() error { return call(ctx, "PutMetricAlarm", request, nil) }
	read := func() (*existingAlarm, error) {
		var found struct{ MetricAlarms []*existingAlarm }
		err := call(ctx, "DescribeAlarms", map[string]any{"AlarmNames": []string{al.name}}, &found)
		return cmp.Or(found.MetricAlarms...), err
	}
	return reconcile(a, o, read, put, func(have *existingAlarm) error {
		request.ActionsEnabled = cmp.Or(request.ActionsEnabled, have.ActionsEnabled)
		if err := a.write(o, allDifferences(have.attributes(), request.attributes()), put); err != nil {
			return err
		}
		return a.applyTags(o, al.tags, jsonTagger(ctx, call, have.AlarmArn))
	})
}
