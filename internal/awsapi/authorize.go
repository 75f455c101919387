package httpapi

import (
	"slices"
	"strings"

	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// decision is how far an attempt at a request has come with its permissions.
type decision struct {
	action  string       // as policies call it
	queue   sqs.QueueKey // that the request names, and may use
	tags    []policy.Tag // that it sets
	tagKeys []string     // that it sets or removes

	allowed, denied bool // something was
	byToken         bool // it is a link, which no policy is asked about
	timed           bool // a policy has looked at the clock
	sent            bool // the broker was given the premises
}

// beginDecision makes the caller the first premise.
func (r *request) beginDecision() {
	r.decision = decision{}
	p := &r.guard.Premises
	*p = raftfsm.Premises{Enforced: r.enforced(), Resources: p.Resources[:0]}
	if user := r.caller.user; user != nil {
		p.KeyID, p.Revision = r.caller.keyID, user.Revision
	}
}

// authorize refuses a caller who may not do the action to a resource of its own account that
// has no policy.
func (r *request) authorize(action string, resource *policy.Resource) error {
	return r.conclude(policy.Decide(r.query(action, resource)), action, resource.ARN)
}

func (r *request) authorizeQueue(action string, queue sqs.QueueKey) error {
	return r.authorizeResource(action, raftfsm.QueueResource(queue), false)
}

func (r *request) authorizeTopic(action string, topic sns.TopicKey) error {
	return r.authorizeResource(action, raftfsm.TopicResource(topic), false)
}

// authorizeResource decides about a queue or topic, and makes it a premise. Entitled is that of
// policy.Query.
func (r *request) authorizeResource(action string, key raftfsm.ResourceKey, entitled bool) error {
	resource := r.server.broker.Resource(key)
	q := r.query(action, resource.Parsed())
	q.Entitled = entitled
	var v policy.Verdict
	if resource.Exists {
		v = r.server.verdicts.Decide(q)
	} else {
		v = policy.Decide(q) // made-up names shall not push out the verdicts of others
	}
	if p, seen := &r.guard.Premises, resource.Premise(v.ReadTags); !slices.Contains(p.Resources, seen) {
		p.Resources = append(p.Resources, seen)
	}
	return r.conclude(v, action, q.Resource.ARN)
}

// anonymous is the identity of who has not signed.
var anonymous = new(policy.Identity)

func (r *request) query(action string, resource *policy.Resource) policy.Query {
	q := policy.Query{Caller: anonymous, Action: action, Resource: resource, Facts: requestFacts{r}}
	switch c := &r.caller; {
	case c.user != nil:
		q.Caller = r.server.callers.UserIn(r.settings.Partition, c.identities, c.user)
	case c.signed:
		q.Caller = r.server.callers.RootIn(r.settings.Partition, c.account)
	}
	return q
}

// conclude notes a verdict, and words a denial as the service does at AWS.
func (r *request) conclude(v policy.Verdict, action, resource string) error {
	d := &r.decision
	if v.Allowed() {
		d.allowed, d.timed = true, d.timed || v.ReadClock
		return nil
	}
	d.denied = true
	service, name, _ := strings.Cut(action, ":")
	sentence := func(action string) string {
		return "User: " + r.caller.arn(r.settings.Partition) + " is not authorized to perform: " + action + " on resource: " + resource + v.Why(action)
	}
	switch {
	case !r.caller.signed && service == serviceSQS:
		return r.accessDenied()
	case !r.caller.signed:
		return errUnsigned
	case service == serviceSQS:
		return &sqsWireError{Code: codeAccessDenied, Message: sentence(strings.ToLower(action))}
	case service == serviceSNS:
		return &snsWireError{Code: sns.AuthorizationError, Message: sentence("SNS:" + name)}
	}
	return &snsWireError{Code: snsAccessDenied, Message: sentence(action)} // IAM has the document of SNS
}
