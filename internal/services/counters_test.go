package services_test

import (
	"context"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
)

// counters returns a complete example service. Clients increment named counters, and the leader marks each counter as
// checked. A real service exports these five parts, and services.All assembles them.
func counters() services.Service {
	return services.Service{
		State: counterMachine(), API: counterAPI(), Admin: counterAdmin, Metrics: counterMetrics(),
		Workers: []worker.Factory{func(node worker.Node) worker.Worker { return checker{node} }},
	}
}

const (
	counterService                  = "counters"
	counterType    fsm.ResourceType = 200
)

type (
	counterKey struct{ Account, Name string }
	counter    struct {
		Key     counterKey
		Value   uint64
		Checked bool
	}

	increment    counterKey
	markChecked  counterKey
	getCounter   counterKey
	counterError struct{ Code string }
)

func (e *counterError) Error() string     { return e.Code }
func (e *counterError) ErrorCode() string { return e.Code }

func (k counterKey) id() fsm.ResourceID {
	return fsm.ResourceID{Type: counterType, Account: k.Account, Name: k.Name}
}

func keyFields[K ~struct{ Account, Name string }](f *fields.Walk, key K) K {
	k := counterKey(key)
	return K(counterKey{f.Text(k.Account), f.Text(k.Name)})
}

func counterFields(f *fields.Walk, c counter) counter {
	return counter{keyFields(f, c.Key), f.U64(c.Value), f.Bool(c.Checked)}
}

func counterMachine() *fsm.Service {
	return &fsm.Service{
		Name: counterService, Since: 5, ResourceTypes: map[fsm.ResourceType]uint32{counterType: 5},
		Commands: []fsm.Kind{
			fsm.KindOf(200, "Increment", keyFields[increment]),
			fsm.KindOf(201, "MarkChecked", keyFields[markChecked]),
			fsm.KindOf(202, "GetCounter", keyFields[getCounter]),
		},
		Results: []fsm.Kind{fsm.KindOf(200, "Counter", counterFields)},
		Errors: []fsm.Kind{
			fsm.ErrorKindOf(201, "CounterError", func(f *fields.Walk, e counterError) counterError { return counterError{f.Text(e.Code)} }),
		},
		PanicError: &counterError{"InternalFailure"},
		Describe: func(command any) fsm.CommandInfo {
			switch c := command.(type) {
			case increment:
				return fsm.CommandInfo{Resource: counterKey(c).id(), Creates: true}
			case getCounter:
				return fsm.CommandInfo{Resource: counterKey(c).id(), Read: true}
			}
			return fsm.CommandInfo{}
		},
		New: func() fsm.State { return new(counterState) },
		Restore: func(section []byte, version uint32) (fsm.State, error) {
			f := fields.Walk{Data: section, Reading: true, Version: version}
			s := new(counterState)
			for _, c := range fields.Slice(&f, nil, counterFields) {
				s.add(c)
			}
			return s, f.End()
		},
	}
}

var kindCounters = &usage.Kind{Name: "counters", Class: usage.Definitions}

type counterState struct {
	list   []counter
	ledger usage.Ledger
}

func (s *counterState) Usage() *usage.Ledger { return &s.ledger }

func (s *counterState) add(c counter) {
	s.list = append(s.list, c)
	s.ledger.Add(c.Key.Account, kindCounters, usage.Amount{Count: 1, Memory: 64 + len(c.Key.Name)})
}

func (s *counterState) find(key counterKey) *counter {
	if i := slices.IndexFunc(s.list, func(c counter) bool { return c.Key == key }); i >= 0 {
		return &s.list[i]
	}
	return nil
}

func (s *counterState) Apply(_ fsm.Entry, command any, _ [][]byte) (any, error) {
	if c, ok := command.(markChecked); ok {
		s.find(counterKey(c)).Checked = true
		return nil, nil
	}
	key := counterKey(command.(increment))
	if s.find(key) == nil {
		s.add(counter{Key: key})
	}
	s.find(key).Value++
	return *s.find(key), nil
}

func (s *counterState) Read(_ clustertime.Time, command any) (any, error) {
	get, ok := command.(getCounter)
	if !ok {
		return nil, fsm.ErrNeedsLog
	}
	if c := s.find(counterKey(get)); c != nil {
		return *c, nil
	}
	return nil, &counterError{"NotFound"}
}

func (s *counterState) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	arn := "arn:" + scope.Partition.String() + ":counters:" + scope.Region + ":" + id.Account + ":" + id.Name
	return fsm.Resource{Exists: s.find(counterKey{id.Account, id.Name}) != nil, ARN: arn}
}

func (s *counterState) Snapshot() fsm.Snapshot { return counterSnapshot(slices.Clone(s.list)) }

func (*counterState) Tick(fsm.Entry)                                  {}
func (*counterState) NextTick() (clustertime.Time, bool)              { return 0, false }
func (*counterState) Recover(fsm.Entry, any, [][]byte) fsm.ResourceID { return fsm.ResourceID{} }
func (*counterState) SkipIdentifiers(uint64)                          {}

type counterSnapshot []counter

func (s counterSnapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { fields.Slice(f, s, counterFields) })
}

func (counterSnapshot) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func listCounters(v raftfsm.View) []counter {
	s, _ := v.State(counterService).(*counterState)
	if s == nil {
		return nil
	}
	return slices.Clone(s.list)
}

func counterAPI() *awsapi.Service {
	named := func(r *awsapi.Request) counterKey {
		name, _ := r.In.Text("Name")
		return counterKey{r.Caller.Account, name}
	}
	onCounter := func(r *awsapi.Request, action string) error {
		return r.AuthorizeResource(action, raftfsm.KeyOf(named(r).id()), false)
	}
	run := func(command func(counterKey) raftfsm.Command) func(*awsapi.Request) error {
		return func(r *awsapi.Request) error {
			key := named(r)
			if err := r.In.Err(); err != nil {
				return awsapi.Malformed(err)
			}
			c, err := awsapi.Do[counter](r, command(key))
			r.Out.Text("Value", strconv.FormatUint(c.Value, 10))
			return err
		}
	}
	runIncrement := run(func(k counterKey) raftfsm.Command { return increment(k) })
	return &awsapi.Service{
		Name: counterService, TargetPrefix: "Counters.",
		Actions: awsapi.Actions(counterService, []awsapi.Action{
			{Name: "Increment", Rule: onCounter, Run: runIncrement, Output: true},
			{Name: "GetCounter", Rule: onCounter, Run: run(func(k counterKey) raftfsm.Command { return getCounter(k) }), Output: true},
			{Name: "IncrementWithWrongRule", Rule: awsapi.OnAccount, Run: runIncrement},
		}),
		Code:    func(code string) awsapi.Error { return awsapi.Error{Code: code, Status: http.StatusNotFound} },
		Message: func(*awsapi.Request, awsapi.ServiceError) (string, bool) { return "There is no such counter.", true },
		AuditResources: func(_ *awsapi.Request, p awsapi.Parameters, _ string) []audit.Resource {
			p.Texts("Name")
			return nil
		},
	}
}

func counterAdmin(node *cluster.Node, port adminapi.Port) adminapi.Part {
	list := func(w http.ResponseWriter, r *http.Request) {
		var all []counter
		node.View(func(v raftfsm.View) { all = listCounters(v) })
		port.Respond(w, slices.DeleteFunc(all, func(c counter) bool { return !port.Sees(r, c.Key.Account) }))
	}
	return adminapi.Part{Routes: []adminapi.Route{
		adminapi.NewRoute("GET /counters", "ListCounters", adminapi.Readers(adminapi.QueryAccount), port.WhenReady(list)),
	}}
}

func counterMetrics() metricrecorder.Part {
	schema := &metricstore.Schema{
		Name: counterService, Dimensions: []string{"CounterName"}, Keep: 100,
		Columns: []metricstore.Column{{Namespace: "Counters", Name: "Increments", Unit: "Count", Kind: metricstore.Counter}},
	}
	read := func(_ context.Context, node metricrecorder.Node) (readings []metricstore.Reading, _ error) {
		var all []counter
		node.Machine.View(func(v raftfsm.View) { all = listCounters(v) })
		for _, c := range all {
			readings = append(readings, metricstore.Reading{Account: c.Key.Account, Dimensions: []string{c.Key.Name}, Values: []uint64{c.Value}})
		}
		return readings, nil
	}
	return metricrecorder.Part{Sources: []metricrecorder.Source{{Schema: schema, Read: read}}}
}

type checker struct{ worker.Node }

func (c checker) Serve(ctx context.Context) {
	for ctxtime.Sleep(ctx, 10*time.Millisecond) {
		var all []counter
		c.Machine.View(func(v raftfsm.View) { all = listCounters(v) })
		for _, one := range all {
			if !one.Checked {
				c.Propose(ctx, markChecked(one.Key)) // after an error, the next round tries again
			}
		}
	}
}
