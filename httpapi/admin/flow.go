package admin

import (
	"fmt"
	"net/http"
	"sync"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// The default and the largest ?limit= of GET /flow.
const (
	defaultFlowBoxes = 40
	maxFlowBoxes     = 1000
)

// flowCache holds the graph that was built for the latest trouble report.
type flowCache struct {
	mu     sync.Mutex
	report *trouble.Report
	graph  *flow.Graph
}

// flowGraph returns a graph that is as recent as the result of examine.
func (s *server) flowGraph(fresh bool) *flow.Graph {
	s.examine(fresh)
	c := &s.flow
	c.mu.Lock()
	defer c.mu.Unlock()
	if report, facts := s.examination.latest(); report != c.report {
		b := flow.NewBuilder(s.Node.Settings().Account)
		if viewer, ok := s.Node.(stateViewer); ok {
			var d *invocation.Directory
			viewer.View(func(v raftfsm.View) { d = invocation.DirectoryOf(v) })
			b.FunctionOwner = func(account, name string) string { return d.Owner(new(d.Named(account, name))) }
		}
		for _, part := range s.parts {
			if part.Flow != nil {
				part.Flow(b, facts)
			}
		}
		c.report, c.graph = report, b.Build(s.Node.Now(), report.Summaries(), c.graph)
	}
	return c.graph
}

// flowSubject returns the resource whose surroundings a request asks for, or zero if it asks for the whole map.
func flowSubject(r *http.Request) trouble.Subject {
	if r.FormValue("type") == "" {
		return trouble.Subject{}
	}
	return trouble.Subject{Type: trouble.SubjectType(r.FormValue("type")), Account: r.FormValue("account"), Name: r.FormValue("name")}
}

// flowTarget is the TargetFunc of GET /flow. It is the account, except for the surroundings of a resource that has permissions.
func (s *server) flowTarget(r *http.Request, own string) adminapi.Target {
	if around := flowSubject(r); s.resourceTypes[around.Type].Lookup != nil {
		return around
	}
	return adminapi.QueryAccount(r, own)
}

// getFlow responds with a flow.Map.
func (s *server) getFlow(w http.ResponseWriter, r *http.Request) {
	limit, err := parseLimit(r, defaultFlowBoxes, maxFlowBoxes)
	only := r.FormValue("only")
	if only != "" && only != "trouble" {
		err = fmt.Errorf("invalid only=%q: expected trouble", only)
	}
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	s.respond(w, s.flowGraph(r.FormValue("fresh") == "true").Select(flow.Query{
		Around: flowSubject(r), Account: r.FormValue("account"), Match: r.FormValue("match"), OnlyProblems: only != "", Limit: limit,
		Lists: func(t trouble.Subject) bool { return s.Lists(r, t) },
		Reads: func(t trouble.Subject) bool { return s.Allows(r, adminapi.Readers(adminapi.Fixed(t))) },
	}))
}
