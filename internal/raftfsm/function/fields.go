package function

import (
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// KeyFields writes or reads a Key.
func KeyFields(f *fields.Walk, k Key) Key {
	return Key{f.Text(k.Account), f.Text(k.Name)}
}

// Fields writes or reads a Function.
func Fields(f *fields.Walk, fn Function) Function {
	fn.Key = KeyFields(f, fn.Key)
	fn.RoleARN = f.Text(fn.RoleARN)
	fn.Timeout = f.Duration(fn.Timeout)
	fn.ReservedConcurrency = fields.Optional(f, fn.ReservedConcurrency, (*fields.Walk).Int)
	fn.DeadLetterARN = f.Text(fn.DeadLetterARN)
	fn.EventInvoke = fields.Optional(f, fn.EventInvoke, eventInvokeFields)
	fn.Policy = f.Text(fn.Policy)
	fn.Tags = fsm.TagsFields(f, fn.Tags)
	fn.Attributes = f.Text(fn.Attributes)
	fn.Revision = f.U64(fn.Revision)
	return fn
}

func eventInvokeFields(f *fields.Walk, c EventInvoke) EventInvoke {
	return EventInvoke{
		fields.Optional(f, c.MaxRetries, (*fields.Walk).Int), fields.Optional(f, c.MaxAgeSeconds, (*fields.Walk).Int),
		f.Text(c.OnFailure), c.LastModified.Walk(f),
	}
}

// ListFields writes or reads a List.
func ListFields(f *fields.Walk, l List) List {
	return fields.Ascending(f, l, func(a, b *Function) int { return a.compare(b.Key) }, func(f *fields.Walk, fn *Function) *Function {
		if f.Reading {
			return new(Fields(f, Function{}))
		}
		Fields(f, *fn)
		return fn
	})
}
