package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/arns"
	"holdfast.internal/sqs"
)

// The actions that this port asks the policies of a user for.
const (
	actionRead    = Service + ":Read"
	actionAdmin   = Service + ":Admin"
	actionPublish = "sns:Publish"
	actionReceive = "sqs:ReceiveMessage"
)

// rule says who may use a route beside the operator. The zero rule lets nobody else in.
type rule struct {
	scopes []iam.Scope // of tokens
	// target is what a user's request is about. It must be of the user's account, and all
	// actions must be allowed on it. Nil: the route is not for users.
	target  targetFunc
	actions []string

	leaderless bool // without a leader, tokens count as this node knows them
	sensitive  bool // a read that the audit log records
	stream     bool // the answer ends when the caller loses the right to it
	maxBody    int  // in bytes; 0 for the default
}

var (
	operatorOnly  = rule{}
	operatorReads = rule{sensitive: true, stream: true}
	anyCaller     = rule{scopes: []iam.Scope{iam.ScopeMetrics, iam.ScopeRead}, target: ownAccount}
	scrapers      = rule{scopes: []iam.Scope{iam.ScopeMetrics, iam.ScopeRead}, leaderless: true}
	monitors      = rule{scopes: []iam.Scope{iam.ScopeRead}, leaderless: true}
	visitors      = rule{scopes: []iam.Scope{iam.ScopeRead}, target: ownAccount, leaderless: true}
	trialReaders  = rule{scopes: []iam.Scope{iam.ScopeRead}, target: pathTopic, actions: []string{actionRead}, sensitive: true}
	publishers    = rule{target: pathTopic, actions: []string{actionAdmin, actionPublish}}
	tailReaders   = rule{scopes: []iam.Scope{iam.ScopeRead}, target: pathQueue, actions: []string{actionRead}, stream: true}
	bodyReaders   = rule{target: pathQueue, actions: []string{actionRead, actionReceive}, sensitive: true}
)

func readers(of targetFunc) rule {
	return rule{scopes: []iam.Scope{iam.ScopeRead}, target: of, actions: []string{actionRead}}
}

func identityReaders(of targetFunc) rule {
	return rule{target: of, actions: []string{actionRead}, sensitive: true}
}

func admins(of targetFunc) rule { return rule{target: of, actions: []string{actionAdmin}} }

// queueAdmins is for what would else be a way around the policies for an action of SQS.
func queueAdmins(action string) rule {
	return rule{target: pathQueue, actions: []string{actionAdmin, action}}
}

// target is a queue, a topic or, without a service, an account as a whole.
type target struct{ service, account, name string }

// targetFunc finds the target of a request by a user of the account own.
type targetFunc func(r *http.Request, own string) target

func ownAccount(_ *http.Request, own string) target { return target{account: own} }

func pathAccount(r *http.Request, _ string) target { return target{account: r.PathValue("account")} }

func queryAccount(r *http.Request, own string) target {
	return target{account: cmp.Or(r.FormValue("account"), own)}
}

func pathQueue(r *http.Request, _ string) target { return queueTarget(pathKey(r)) }

func pathTopic(r *http.Request, _ string) target {
	return target{"sns", r.PathValue("account"), r.PathValue("name")}
}

func pathSubscription(r *http.Request, _ string) target { return arnTarget(r.PathValue("arn")) }

func queryARN(r *http.Request, own string) target {
	if arn := r.FormValue("arn"); arn != "" {
		return arnTarget(arn)
	}
	return target{account: own}
}

func queueTarget(key sqs.QueueKey) target { return target{"sqs", key.Account, key.Name} }

// arnTarget takes a subscription for its topic. What is no ARN is of no account.
func arnTarget(text string) target {
	arn, _ := arns.Parse(text)
	name, _, _ := strings.Cut(arn.Resource, ":")
	return target{arn.Service, arn.Account, name}
}

// permit holds a caller against the rule of a route.
func (s *server) permit(r *http.Request, c caller, route route) error {
	switch rule := route.rule; {
	case c.isOperator(), c.token != nil && slices.Contains(rule.scopes, c.token.Scope):
		return nil
	case c.user != nil && rule.target != nil:
		return s.permitUser(r, c, rule.target(r, c.user.Account), rule.actions...)
	case len(rule.scopes) > 0:
		return refusef(http.StatusForbidden, "%s requires the root key or a token with scope %s", operationName(r, route), rule.scopes[0])
	}
	return refusef(http.StatusForbidden, "%s requires the root key or a token with scope admin", operationName(r, route))
}

// operationName names what a request does. One route carries all SQS and SNS actions, and the
// action of SNS is in the body, which is not read before the caller is authorized.
func operationName(r *http.Request, route route) string {
	if route.name != "CallAPI" {
		return route.name
	}
	if action, ok := strings.CutPrefix(r.Header.Get("X-Amz-Target"), "AmazonSQS."); ok {
		return fmt.Sprintf("sqs:%.64s", action)
	}
	return "calling the SQS or SNS API"
}

func (s *server) permitUser(r *http.Request, c caller, t target, actions ...string) error {
	if !c.sees(t.account) {
		return errOtherAccount
	}
	resource := s.resource(t)
	for _, action := range actions {
		if verdict := s.decide(c.state, c.user, action, resource, s.requestFacts(r)); !verdict.Allowed() {
			return refusef(http.StatusForbidden, "%s", s.explain(c.user, action, resource, verdict))
		}
	}
	return nil
}

var errOtherAccount = refusef(http.StatusForbidden, "on the admin port, a user can access only its own account")

// permitRedrive keeps a user from sending messages to another account, or to a queue in
// which it could read what it may not read where they are.
func (s *server) permitRedrive(r *http.Request, destination *sqs.QueueKey) error {
	c := callerOf(r)
	if c.isOperator() || destination == nil {
		return nil
	}
	return cmp.Or(s.permitUser(r, c, queueTarget(*destination), actionAdmin), s.permitUser(r, c, queueTarget(pathKey(r)), actionReceive))
}
