package scheduler

import (
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/fields"
)

// Details are the parts of a schedule's definition that Apply does not need. They are kept in the body store.
type Details struct {
	ARN                string // the schedule's own ARN
	Input              string
	DetailType, Source string // from the target's EventBridgeParameters

	// These fields are stored and returned to clients, but have no effect.
	Description, RoleARN, KMSKeyARN string
	FlexibleWindow                  bool
	WindowMinutes                   int // 0 if MaximumWindowInMinutes is not set
}

// AppendDetails appends the encoding of d, which is the body of a PutSchedule command.
func AppendDetails(dst []byte, d Details) []byte {
	f := fields.Walk{Data: dst}
	detailsFields(&f, d)
	return f.Data
}

// ParseDetails is the inverse of AppendDetails.
func ParseDetails(body []byte) (Details, error) {
	f := fields.Walk{Data: body, Reading: true}
	d := detailsFields(&f, Details{})
	return d, f.End()
}

// detailsFormat is the first byte of encoded Details. Bodies need their own format version, because they are not
// rewritten when the state version changes.
const detailsFormat = 1

func detailsFields(f *fields.Walk, d Details) Details {
	f.Check(f.Byte(detailsFormat) == detailsFormat, "unknown format of a schedule")
	return Details{
		f.Text(d.ARN), f.Text(d.Input), f.Text(d.DetailType), f.Text(d.Source),
		f.Text(d.Description), f.Text(d.RoleARN), f.Text(d.KMSKeyARN), f.Bool(d.FlexibleWindow), f.Int(d.WindowMinutes),
	}
}

// Definition returns what package timerworker needs to know about a schedule.
func Definition(c Config, d Details) timer.Definition {
	definition := timer.Definition{
		ARN: d.ARN, Expression: c.Expression, Zone: c.Zone, Start: c.Start, End: c.End,
		Input: d.Input, DetailType: d.DetailType, Source: d.Source,
	}
	if c.Target.Universal.Set {
		definition.Universal = c.Target.ARN
	}
	return definition
}
