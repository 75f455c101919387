package logs

import (
	"iter"
	"slices"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// Name is the name of the service.
const Name = "logs"

// Service registers the commands, results and state with the state machine.
var Service = &fsm.Service{
	Name:  Name,
	Since: 6,
	Commands: []fsm.Kind{
		fsm.KindOf(240, "PutLogResource", func(f *fields.Walk, c Put) Put { return Put{resourceFields(f, c.Resource)} }),
		fsm.KindOf(241, "SetLogRetention", func(f *fields.Walk, c SetRetention) SetRetention {
			return SetRetention{keyFields(f, c.Key), f.Int(c.Days)}
		}),
		fsm.KindOf(242, "TagLogResource", func(f *fields.Walk, c Tag) Tag {
			return Tag{keyFields(f, c.Key), fsm.TagsFields(f, c.Set), fsm.TextsFields(f, c.Remove)}
		}),
		fsm.KindOf(243, "DeleteLogResource", func(f *fields.Walk, c Delete) Delete { return Delete{keyFields(f, c.Key)} }),
	},
	Results:       []fsm.Kind{fsm.KindOf(240, "LogResource", resourceFields)},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(241, "LogsError", func(f *fields.Walk, e Error) Error { return Error{f.Text(e.Code)} })},
	ResourceTypes: map[fsm.ResourceType]uint32{Group: 6, Source: 6},
	PanicError:    &Error{Internal},
	Describe:      describe,
	New:           func() fsm.State { return newState() },
	Restore:       restore,
}

func describe(command any) fsm.CommandInfo {
	info := fsm.CommandInfo{Resource: command.(interface{ ResourceID() fsm.ResourceID }).ResourceID()}
	switch c := command.(type) {
	case Put:
		info.Grows = true
	case Tag:
		info.Grows = len(c.Set) > 0
	}
	if info.Grows {
		info.Defines = info.Resource.Account
	}
	return info
}

// Snapshot implements fsm.State.
func (s *State) Snapshot() fsm.Snapshot { return &snapshot{s.resources.Freeze()} }

type snapshot struct{ resources sorted.List[*Resource] }

func (s *snapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { allFields(f, slices.Collect(s.resources.All)) })
}

func (*snapshot) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func restore(section []byte, version uint32) (fsm.State, error) {
	f, s := fields.Walk{Data: section, Reading: true, Version: version}, newState()
	all := allFields(&f, nil)
	if err := f.End(); err != nil {
		return s, err
	}
	for _, r := range all {
		s.resources.Append(r)
		s.charge(r, 1)
	}
	return s, nil
}

func allFields(f *fields.Walk, all []*Resource) []*Resource {
	return fields.Ascending(f, all, compare, func(f *fields.Walk, r *Resource) *Resource {
		if f.Reading {
			return new(resourceFields(f, Resource{}))
		}
		resourceFields(f, *r)
		return r
	})
}

func keyFields(f *fields.Walk, k Key) Key {
	k = Key{Type: fsm.ResourceType(f.Byte(byte(k.Type))), Account: f.Text(k.Account), Name: f.Text(k.Name)}
	f.Check(kinds[k.Type] != nil, "unknown type of log resource")
	return k
}

func resourceFields(f *fields.Walk, r Resource) Resource {
	return Resource{
		keyFields(f, r.Key), r.Created.Walk(f), fsm.TagsFields(f, r.Tags),
		f.Text(r.Class), f.Text(r.KMSKey), f.Int(r.RetentionDays), f.Text(r.SourceARN), f.Text(r.LogType),
	}
}
