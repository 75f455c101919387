package schedulerapi

import (
	"fmt"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// putSchedule handles both CreateSchedule and UpdateSchedule.
func putSchedule(r *awsapi.Request) error {
	in := inputOf(r)
	d, err := in.definition()
	if err != nil {
		return err
	}
	c := scheduler.PutSchedule{Key: d.key, Update: in.action == "UpdateSchedule", Config: d.config, Enabled: d.enabled, PlannedAt: r.State.Now()}
	if c.First, err = d.plan(c.PlannedAt); err != nil {
		return err
	}
	if err := r.RequireVersion(d.since()); err != nil {
		return err
	}
	if d.enabled { // disabling must work even if the target is no longer valid
		if err := targetapi.Check(r, d.config.Target); err != nil {
			return err
		}
	}
	if !c.Update {
		c.Token = in.token(d.clientToken, d.config, d.details, d.enabled)
	}
	// The token does not cover the binding, so a retry is recognized even if the role was created in between.
	if err := targetapi.Bind(r, &c.Target, d.details.RoleARN, d.details.ARN); err != nil {
		return err
	}
	body := scheduler.AppendDetails(nil, d.details)
	c.Size = len(body)
	_, err = awsapi.Do[any](r, c, body)
	r.Out.Text("ScheduleArn", d.details.ARN)
	return err
}

func deleteSchedule(r *awsapi.Request) error {
	in := inputOf(r)
	clientToken := in.clientToken()
	key, err := in.subject()
	if err == nil {
		_, err = awsapi.Do[any](r, scheduler.DeleteSchedule{Key: key, Token: in.token(clientToken, key)})
	}
	return err
}

func getSchedule(r *awsapi.Request) error {
	key, err := inputOf(r).subject()
	if err != nil {
		return err
	}
	s, d, err := readSchedule(r, key)
	if err != nil {
		return err
	}
	out := awsshape.Write(r)
	writeSummary(r, key, s.Enabled, s.Created, s.Modified)
	out.Text("ScheduleExpression", s.Expression)
	out.Text("ScheduleExpressionTimezone", s.Zone)
	writeTime(out, "StartDate", s.Start)
	writeTime(out, "EndDate", s.End)
	out.OptionalText("Description", d.Description)
	out.OptionalText("KmsKeyArn", d.KMSKeyARN)
	out.Text("ActionAfterCompletion", choose(s.DeleteAfterCompletion, actionDelete, actionNone))
	out.Structure("FlexibleTimeWindow", func() {
		out.Text("Mode", choose(d.FlexibleWindow, windowFlexible, windowOff))
		if d.WindowMinutes > 0 {
			out.Int("MaximumWindowInMinutes", int64(d.WindowMinutes))
		}
	})
	out.Structure("Target", func() { writeTarget(out, s.Target, d) })
	return nil
}

// readSchedule reads a schedule and pins its stored details in one view, so that no update can come in between.
func readSchedule(r *awsapi.Request, key scheduler.Key) (s scheduler.Schedule, d scheduler.Details, err error) {
	var groupExists, exists, hasBody bool
	var fetch raftfsm.Fetch
	err = r.View(raftfsm.KeyOf(key.ResourceID()), func(v raftfsm.View) {
		_, groupExists = scheduler.LookupGroup(v, key.Group)
		if s, exists = scheduler.Lookup(v, key); exists {
			fetch, hasBody = v.Body(s.Revision, sqs.Copy{})
		}
	})
	switch {
	case err != nil:
		return s, d, err
	case !groupExists:
		return s, d, &scheduler.Error{Code: scheduler.GroupNotFound}
	case !exists:
		return s, d, &scheduler.Error{Code: scheduler.ScheduleNotFound}
	case !hasBody:
		return s, d, fmt.Errorf("read schedule %s: %w", key.Name, raftfsm.ErrNoBody)
	}
	body, err := fetch()
	if err != nil {
		return s, d, fmt.Errorf("read schedule %s: %w", key.Name, err)
	}
	d, err = scheduler.ParseDetails(body)
	return s, d, err
}

func writeTarget(out awsshape.Output, t target.Spec, d scheduler.Details) {
	out.Text("Arn", t.RequestedARN())
	out.Text("RoleArn", d.RoleARN)
	out.OptionalText("Input", d.Input)
	out.Structure("RetryPolicy", func() {
		out.Int("MaximumEventAgeInSeconds", int64(t.MaxAgeSeconds))
		out.Int("MaximumRetryAttempts", int64(t.MaxRetries))
	})
	if t.DeadLetterARN != "" {
		out.Structure("DeadLetterConfig", func() { out.Text("Arn", t.DeadLetterARN) })
	}
	if t.GroupID != "" {
		out.Structure("SqsParameters", func() { out.Text("MessageGroupId", t.GroupID) })
	}
	if d.Source != "" {
		out.Structure("EventBridgeParameters", func() {
			out.Text("DetailType", d.DetailType)
			out.Text("Source", d.Source)
		})
	}
}

func listSchedules(r *awsapi.Request) error {
	in := inputOf(r)
	c := scheduler.ListSchedules{Account: in.account, Prefix: in.nameMember("NamePrefix")}
	if state := in.Enum("State", enabled, disabled); state != "" {
		c.Enabled = new(state == enabled)
	}
	c.From, c.Limit = in.page()
	key, err := in.subject()
	if err != nil {
		return err
	}
	c.Group = key.Group.Name
	page, err := awsapi.Do[scheduler.Page](r, c)
	out := awsshape.Write(r)
	awsshape.WriteList(out, "Schedules", page.Schedules, func(s scheduler.Summary) {
		writeSummary(r, s.Key, s.Enabled, s.Created, s.Modified)
		out.Structure("Target", func() { out.Text("Arn", s.TargetARN) })
	})
	writeNextToken(r, page.Next)
	return err
}

func writeSummary(r *awsapi.Request, key scheduler.Key, isEnabled bool, created, modified clustertime.Time) {
	out := awsshape.Write(r)
	out.Text("Arn", key.ARN(r.Settings.ARNs()))
	out.Text("Name", key.Name)
	out.Text("GroupName", key.Group.Name)
	out.Text("State", choose(isEnabled, enabled, disabled))
	writeTime(out, "CreationDate", created)
	writeTime(out, "LastModificationDate", modified)
}

// writeTime writes a timestamp member, unless t is 0.
func writeTime(out awsshape.Output, name string, t clustertime.Time) {
	if t != 0 {
		out.Time(name, time.UnixMilli(int64(t)))
	}
}

func choose(condition bool, ifTrue, ifFalse string) string {
	if condition {
		return ifTrue
	}
	return ifFalse
}
