package lambda

import (
	"iter"
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/policy"
	"holdfast.internal/pure/fields"
)

// Name is the name of the service.
const Name = function.Service

const resourceType fsm.ResourceType = 2

// Service registers the Lambda commands, results and state with the state machine.
var Service = &fsm.Service{
	Name:  Name,
	Since: 5,
	Commands: []fsm.Kind{
		fsm.KindOf(150, "CreateEventSourceMapping", createFields),
		fsm.KindOf(151, "UpdateEventSourceMapping", updateFields),
		fsm.KindOf(152, "DeleteEventSourceMapping", keyOnlyFields[DeleteMapping]),
		fsm.KindOf(153, "TagEventSourceMapping", tagFields),
		fsm.KindOf(154, "CompleteMappingTransition", completeFields),
		fsm.KindOf(155, "ResumeEventSourceMappings", func(_ *fields.Walk, c ResumeMappings) ResumeMappings { return c }),
		fsm.KindOf(156, "GetEventSourceMapping", keyOnlyFields[GetMapping]),
		fsm.KindOf(157, "ListEventSourceMappings", listFields),
		fsm.KindOf(158, "CreateEventSourceMappingAs", createAsFields).Since(WriterVersion),
		fsm.KindOf(159, "UpdateEventSourceMappingAs", updateAsFields).Since(WriterVersion),
		fsm.KindOf(220, "PutFunction", putFunctionFields).Since(function.Version),
		fsm.KindOf(221, "DeleteFunction", deleteFunctionFields).Since(function.Version),
	},
	Results: []fsm.Kind{
		fsm.KindOf(150, "EventSourceMapping", mappingFields),
		fsm.KindOf(151, "EventSourceMappingPage", pageFields),
		fsm.KindOf(220, "Function", function.Fields),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(152, "EventSourceMappingError", errorFields)},
	ResourceTypes: map[fsm.ResourceType]uint32{resourceType: 5, function.ResourceType: function.Version},
	PanicError:    &Error{Code: Internal},
	Describe:      describe,
	New:           func() fsm.State { return new(State) },
	Restore:       restore,
}

func describe(command any) (info fsm.CommandInfo) {
	if c, ok := command.(interface{ ResourceID() fsm.ResourceID }); ok {
		info.Resource = c.ResourceID()
	}
	switch c := command.(type) {
	case CreateMapping, CreateMappingAs: // the UUID is new, so no policy or precondition can refer to it yet
		return fsm.CommandInfo{Grows: true, Defines: info.Resource.Account}
	case UpdateMappingAs:
		if c.Config.Enabled && len(c.Config.Filters) > 0 {
			info.Defines = c.Account
		}
	case PutFunction:
		if info.Grows = c.Grows; c.Grows {
			info.Defines = c.Account
		}
	case TagMapping:
		info.Grows = len(c.Set) > 0
	case GetMapping, ListMappings:
		info.Read = true
	}
	return info
}

// Snapshot implements fsm.State.
func (s *State) Snapshot() fsm.Snapshot {
	return snapshot{slices.Clone(s.mappings), s.functions, s.functionRevision}
}

type snapshot struct {
	mappings         []Mapping
	functions        function.List
	functionRevision uint64
}

func (s snapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { snapshotFields(f, s) })
}

func (snapshot) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func restore(section []byte, version uint32) (fsm.State, error) {
	f := fields.Walk{Data: section, Reading: true, Version: version}
	stored := snapshotFields(&f, snapshot{})
	s := &State{mappings: stored.mappings, functions: stored.functions, functionRevision: stored.functionRevision}
	for _, created := range s.functions {
		s.chargeFunction(created, 1)
	}
	s.updateDeadline()
	for i := range s.mappings {
		s.recount(s.mappings[i].Key)
	}
	return s, f.End()
}

func snapshotFields(f *fields.Walk, s snapshot) snapshot {
	s.mappings = fields.Ascending(f, s.mappings, func(a, b Mapping) int { return a.compare(b.Key) }, mappingFields)
	if f.Since(function.Version) {
		s.functions, s.functionRevision = function.ListFields(f, s.functions), f.U64(s.functionRevision)
	}
	return s
}

func keyFields(f *fields.Walk, k Key) Key { return Key{f.Text(k.Account), f.Text(k.UUID)} }

func keyOnlyFields[C ~struct{ Key }](f *fields.Walk, c C) C {
	return C{keyFields(f, struct{ Key }(c).Key)}
}

func configFields(f *fields.Walk, c Config) Config {
	c.Function = f.Text(c.Function)
	c.Enabled = f.Bool(c.Enabled)
	c.BatchSize = f.Int(c.BatchSize)
	c.BatchingWindow = f.Duration(c.BatchingWindow)
	c.ReportBatchItemFailures = f.Bool(c.ReportBatchItemFailures)
	c.MaximumConcurrency = f.Int(c.MaximumConcurrency)
	c.Filters = fsm.TextsFields(f, c.Filters)
	c.KMSKeyARN = f.Text(c.KMSKeyARN)
	c.Metrics = fsm.TextsFields(f, c.Metrics)
	c.MinimumPollers = f.Int(c.MinimumPollers)
	c.MaximumPollers = f.Int(c.MaximumPollers)
	c.PollerGroupName = f.Text(c.PollerGroupName)
	c.SystemLogLevel = f.Text(c.SystemLogLevel)
	return c
}

func mappingFields(f *fields.Walk, m Mapping) Mapping {
	m.Key = keyFields(f, m.Key)
	m.QueueName = f.Text(m.QueueName)
	m.Config = configFields(f, m.Config)
	m.Tags = fsm.TagsFields(f, m.Tags)
	m.Revision = f.U64(m.Revision)
	m.Status = Status(f.Text(string(m.Status)))
	m.Reason = Reason(f.Text(string(m.Reason)))
	m.Paused = f.Bool(m.Paused)
	m.LastModified = m.LastModified.Walk(f)
	if f.Since(WriterVersion) {
		m.Writer = writerFields(f, m.Writer)
	}
	return m
}

func writerFields(f *fields.Walk, w policy.Identity) policy.Identity {
	return policy.Identity{Account: f.Text(w.Account), ARN: f.Text(w.ARN), ID: f.Text(w.ID), Name: f.Text(w.Name), Tags: fsm.TagsFields(f, w.Tags), Session: f.Text(w.Session)}
}

func createAsFields(f *fields.Walk, c CreateMappingAs) CreateMappingAs {
	return CreateMappingAs{createFields(f, c.CreateMapping), writerFields(f, c.Writer)}
}

func updateAsFields(f *fields.Walk, c UpdateMappingAs) UpdateMappingAs {
	return UpdateMappingAs{updateFields(f, c.UpdateMapping), writerFields(f, c.Writer)}
}

func createFields(f *fields.Walk, c CreateMapping) CreateMapping {
	return CreateMapping{keyFields(f, c.Key), f.Text(c.QueueName), configFields(f, c.Config), fsm.TagsFields(f, c.Tags)}
}

func updateFields(f *fields.Walk, c UpdateMapping) UpdateMapping {
	return UpdateMapping{keyFields(f, c.Key), f.U64(c.Revision), configFields(f, c.Config)}
}

func tagFields(f *fields.Walk, c TagMapping) TagMapping {
	return TagMapping{keyFields(f, c.Key), fsm.TagsFields(f, c.Set), fsm.TextsFields(f, c.Remove)}
}

func completeFields(f *fields.Walk, c CompleteTransition) CompleteTransition {
	return CompleteTransition{keyFields(f, c.Key), f.U64(c.Revision)}
}

func listFields(f *fields.Walk, c ListMappings) ListMappings {
	return ListMappings{f.Text(c.Account), f.Text(c.QueueName), f.Text(c.Function), f.Text(c.After), f.Int(c.Limit)}
}

func pageFields(f *fields.Walk, p Page) Page {
	return Page{fields.Slice(f, p.Mappings, mappingFields), f.Bool(p.More)}
}

func errorFields(f *fields.Walk, e Error) Error { return Error{f.Text(e.Code), f.Text(e.UUID)} }
