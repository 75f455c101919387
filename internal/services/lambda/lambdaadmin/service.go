// Package lambdaadmin provides the admin routes, metrics and findings for functions and event source mappings.
//
// Mappings are replicated, so any node reads them locally. Their statistics exist only in the leader's poller, so a
// follower queries the leader for them.
package lambdaadmin

import (
	"context"
	"sync/atomic"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

const findingsMetric, findingsHelp = "holdfast_lambda_findings", "Active problems found on a function."

// statsByUUID holds statistics by mapping UUID. Mappings that the leader has not adopted yet are absent.
type statsByUUID = map[string]lambdaworker.MappingStats

type service struct {
	node        *cluster.Node
	port        adminapi.Port
	poller      *lambdaworker.Poller
	authorizer  invocation.Authorizer
	leaderStats func(ctx context.Context, uuids []string) (statsByUUID, error)
	latestStats atomic.Pointer[timedStats] // fetched for the findings, and reused by the map
}

// New returns Lambda's part of the admin API. The node must run the worker that lambdaworker.New creates.
func New(node *cluster.Node, port adminapi.Port) adminapi.Part {
	poller, ok := worker.Find[*lambdaworker.Poller](node.Workers())
	if !ok {
		panic("lambdaadmin: the node has no poller")
	}
	s := &service{node: node, port: port, poller: poller}
	s.leaderStats = cluster.NewLeaderQuery(node, "lambda.MappingStats", s.localStats)
	environmentReaders := adminapi.Rule{Target: namedFunction, Actions: []string{adminapi.ActionRead, "lambda:GetFunctionConfiguration"}, Sensitive: true}
	return adminapi.Part{
		Routes: []adminapi.Route{
			adminapi.NewRoute("GET /functions", "ListFunctions", adminapi.Readers(adminapi.QueryAccount), port.WhenReady(s.listFunctions)),
			adminapi.NewRoute("GET /functions/{account}/{name}", "GetFunction", adminapi.Readers(namedFunction), port.WhenReady(s.getFunction)),
			adminapi.NewRoute("GET /functions/{account}/{name}/environment", "GetFunctionEnvironment", environmentReaders, port.WhenReady(s.getEnvironment)),
			adminapi.NewRoute("POST /functions/{name}/bind", "BindFunction", adminapi.Rule{}, s.changeFunction(binding.Set)),
			adminapi.NewRoute("POST /functions/{name}", "AddFunction", adminapi.Rule{}, s.changeFunction(binding.Add)),
			adminapi.NewRoute("PUT /functions/{name}", "UpdateFunction", adminapi.Rule{}, s.changeFunction(binding.Replace)),
			adminapi.NewRoute("DELETE /functions/{name}", "RemoveFunction", adminapi.Rule{}, s.changeFunction(binding.Remove)),
			adminapi.NewRoute("GET /queues/{account}/{name}/mappings", "ListQueueMappings",
				adminapi.Readers(adminapi.PathResource(trouble.QueueSubject)), port.WhenReady(s.listQueueMappings)),
		},
		Resources: []adminapi.ResourceType{{
			Type: flow.FunctionSubject, Lookup: s.lookupFunction,
			Metric: findingsMetric, MetricLabel: "resource", MetricHelp: findingsHelp,
		}},
		Denied:  s.wouldBeDenied,
		FindARN: s.findMapping,
		Collect: s.collect,
		Facts:   s.addProblems,
		Flow:    s.addFlow,
	}
}

func (s *service) mappings() (all []lambda.Mapping) {
	s.node.View(func(v raftfsm.View) { all = lambda.Mappings(v) })
	return all
}

func (s *service) findMapping(arn string) *policy.Resource {
	scope := s.node.Settings().ARNs()
	for _, m := range s.mappings() {
		if m.ARN(scope) == arn {
			return &policy.Resource{ARN: arn, Account: m.Account, Tags: m.Tags}
		}
	}
	return nil
}

func (s *service) localStats(uuids []string) statsByUUID {
	all, selected := s.poller.Stats().Mappings, statsByUUID{}
	for _, uuid := range uuids {
		if stats, ok := all[uuid]; ok {
			selected[uuid] = stats
		}
	}
	return selected
}

// statsOf fetches the statistics of the mappings from the leader. It sends no request if mappings is empty.
func (s *service) statsOf(ctx context.Context, mappings []lambda.Mapping) (statsByUUID, error) {
	if len(mappings) == 0 {
		return nil, nil
	}
	uuids := make([]string, len(mappings))
	for i, m := range mappings {
		uuids[i] = m.UUID
	}
	return s.leaderStats(ctx, uuids)
}

func queueSubject(m lambda.Mapping) trouble.Subject {
	return trouble.Subject{Type: trouble.QueueSubject, Account: m.Account, Name: m.QueueName}
}
