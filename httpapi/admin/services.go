package admin

import (
	"fmt"
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// SQS returns the admin routes, metrics and findings of SQS. It is an element of Config.Services.
func SQS(port adminapi.Port) adminapi.Part {
	s := port.(*server)
	return adminapi.Part{
		Routes: s.queueRoutes(), Collect: s.collectSQS, Flow: addQueueFlow,
		Resources: []adminapi.ResourceType{{
			Type: trouble.QueueSubject, Metric: "holdfast_sqs_findings", MetricHelp: "Active problems found on a queue.",
			Lookup: func(account, name string) *policy.Resource {
				return s.Node.Resource(raftfsm.QueueResource(sqs.QueueKey{Account: account, Name: name})).Parsed()
			},
		}},
		// Problem detection relates queues to topics, so both are read from the same state.
		Facts: func(facts *trouble.Facts) { facts.Queues, facts.Topics = s.Node.Checkups() },
	}
}

// SNS returns the admin routes and metrics of SNS. It is an element of Config.Services. Its findings require SQS.
func SNS(port adminapi.Port) adminapi.Part {
	s := port.(*server)
	return adminapi.Part{
		Routes: s.topicRoutes(), Collect: s.collectSNS, Flow: s.addTopicFlow,
		Resources: []adminapi.ResourceType{{
			Type: trouble.TopicSubject, Metric: "holdfast_sns_findings", MetricHelp: "Active problems found on a topic.",
			Lookup: func(account, name string) *policy.Resource {
				return s.Node.Resource(raftfsm.TopicResource(sns.TopicKey{Account: account, Name: name})).Parsed()
			},
		}},
	}
}

// IAM returns the admin routes, metrics and findings of IAM. It is an element of Config.Services.
func IAM(port adminapi.Port) adminapi.Part {
	s := port.(*server)
	return adminapi.Part{
		Routes: s.identityRoutes(), Collect: s.collectStorage,
		Resources: []adminapi.ResourceType{{
			Type: trouble.PolicySubject, Lookup: s.accountResource,
			TokenDenial: "This token cannot read identity policies. Use the root key to see the details.",
		}},
		Facts: func(facts *trouble.Facts) { facts.Storage = limitedStorage(s.Node) },
	}
}

// addServices collects the routes and resource types of the admin port itself and of every configured service.
func (s *server) addServices() {
	s.parts = []adminapi.Part{{
		Routes: s.nodeRoutes(), Resources: []adminapi.ResourceType{{Type: trouble.AccountSubject, Lookup: s.accountResource}},
	}}
	if len(s.Services) == 0 {
		s.Services = []adminapi.Service{SQS, SNS, IAM}
	}
	for _, service := range s.Services {
		s.parts = append(s.parts, service(s))
	}
	s.resourceTypes = map[trouble.SubjectType]adminapi.ResourceType{}
	for _, part := range s.parts {
		s.routes = append(s.routes, part.Routes...)
		for _, t := range part.Resources {
			if _, taken := s.resourceTypes[t.Type]; taken || t.Lookup == nil {
				panic(fmt.Sprintf("admin: resource type %q is declared twice, or has no Lookup", t.Type))
			}
			s.resourceTypes[t.Type] = t
		}
	}
}

// These methods implement adminapi.Port.

func (s *server) WhenReady(h http.HandlerFunc) http.HandlerFunc { return s.whenReady(h) }

func (s *server) Sees(r *http.Request, account string) bool { return callerOf(r).sees(account) }

func (s *server) Allows(r *http.Request, rule adminapi.Rule) bool {
	return s.permit(r, callerOf(r), adminapi.Route{Rule: rule}) == nil
}

func (s *server) Decode(r *http.Request, v any) error { return decodeInto(r, v) }

func (s *server) Respond(w http.ResponseWriter, v any) { s.respond(w, v) }

func (s *server) Reject(w http.ResponseWriter, status int, text string) { s.refuse(w, status, text) }

func (s *server) Fail(w http.ResponseWriter, err error) { s.fail(w, err) }
