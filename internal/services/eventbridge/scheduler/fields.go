package scheduler

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

func groupKeyFields(f *fields.Walk, k GroupKey) GroupKey {
	return GroupKey{f.Name(k.Account), f.Name(k.Name)}
}

func keyFields(f *fields.Walk, k Key) Key { return Key{groupKeyFields(f, k.Group), f.Text(k.Name)} }

func tokenFields(f *fields.Walk, t Token) Token { return Token(f.U64(uint64(t))) }

// dueFields is the codec of a time that may be Never.
func dueFields(f *fields.Walk, t clustertime.Time) clustertime.Time {
	return fields.UpTo(f, t, clustertime.Never)
}

func configFields(f *fields.Walk, c Config) Config {
	return Config{
		Timing{f.Text(c.Expression), f.Text(c.Zone), c.Start.Walk(f), c.End.Walk(f)},
		target.SpecFields(f, c.Target), f.Bool(c.DeleteAfterCompletion),
	}
}

func encodeConfig(c Config) []byte {
	var f fields.Walk
	configFields(&f, c)
	return f.Data
}

// decodeConfig returns the schedule's Config. It cannot fail, because encodeConfig produced the stored bytes.
func (s *schedule) decodeConfig() Config {
	c := configFields(&fields.Walk{Data: []byte(s.config()), Reading: true}, Config{})
	c.Target.HonorsDeny = s.honorsDeny
	return c
}

func outcomeFields(f *fields.Walk, o Outcome) Outcome {
	return Outcome{o.Time.Walk(f), fields.UpTo(f, o.Result, AwaitingRole), sns.Outcome(f.Byte(byte(o.Cause)))}
}

func groupFields(f *fields.Walk, g Group) Group {
	return Group{
		groupKeyFields(f, g.GroupKey), fsm.TagsFields(f, g.Tags), g.Created.Walk(f), g.Modified.Walk(f), f.Bool(g.Deleting),
		f.Int(g.Schedules),
		Failure{f.Text(g.LastFailure.Schedule), outcomeFields(f, g.LastFailure.Outcome)},
	}
}

func createGroupFields(f *fields.Walk, c CreateGroup) CreateGroup {
	return CreateGroup{groupKeyFields(f, c.GroupKey), tokenFields(f, c.Token), fsm.TagsFields(f, c.Tags)}
}

func deleteGroupFields(f *fields.Walk, c DeleteGroup) DeleteGroup {
	return DeleteGroup{groupKeyFields(f, c.GroupKey), tokenFields(f, c.Token)}
}

func tagGroupFields(f *fields.Walk, c TagGroup) TagGroup {
	return TagGroup{groupKeyFields(f, c.GroupKey), fsm.TagsFields(f, c.Set), fsm.TextsFields(f, c.Remove)}
}

func putScheduleFields(f *fields.Walk, c PutSchedule) PutSchedule {
	return PutSchedule{
		keyFields(f, c.Key), f.Bool(c.Update), tokenFields(f, c.Token), configFields(f, c.Config), f.Bool(c.Enabled), f.Int(c.Size),
		c.PlannedAt.Walk(f), dueFields(f, c.First),
	}
}

func deleteScheduleFields(f *fields.Walk, c DeleteSchedule) DeleteSchedule {
	return DeleteSchedule{keyFields(f, c.Key), tokenFields(f, c.Token)}
}

func listGroupsFields(f *fields.Walk, c ListGroups) ListGroups {
	return ListGroups{f.Text(c.Account), f.Text(c.Prefix), f.Text(c.From), f.Int(c.Limit)}
}

func groupPageFields(f *fields.Walk, p GroupPage) GroupPage {
	return GroupPage{fields.Slice(f, p.Groups, groupFields), f.Text(p.Next)}
}

func listSchedulesFields(f *fields.Walk, c ListSchedules) ListSchedules {
	return ListSchedules{
		f.Text(c.Account), f.Text(c.Group), f.Text(c.Prefix), fields.Optional(f, c.Enabled, (*fields.Walk).Bool), f.Text(c.From), f.Int(c.Limit),
	}
}

func pageFields(f *fields.Walk, p Page) Page {
	return Page{fields.Slice(f, p.Schedules, summaryFields), f.Text(p.Next)}
}

func summaryFields(f *fields.Walk, s Summary) Summary {
	return Summary{keyFields(f, s.Key), f.Bool(s.Enabled), s.Created.Walk(f), s.Modified.Walk(f), f.Text(s.TargetARN)}
}
