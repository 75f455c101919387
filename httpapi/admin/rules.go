package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

const actionReceive = "sqs:ReceiveMessage"

var (
	operatorOnly  = adminapi.Rule{}
	operatorReads = adminapi.Rule{Sensitive: true, Stream: true}
	anyCaller     = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeMetrics, iam.ScopeRead}, Target: ownAccount}
	scrapers      = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeMetrics, iam.ScopeRead}, Leaderless: true}
	monitors      = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeRead}, Leaderless: true}
	consoleUsers  = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeRead}, Target: ownAccount, Leaderless: true}
	dryRunReaders = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeRead}, Target: pathTopic, Actions: []string{adminapi.ActionRead}, Sensitive: true}
	publishers    = adminapi.Admins(pathTopic, "sns:Publish")
	tailReaders   = adminapi.Rule{Scopes: []iam.Scope{iam.ScopeRead}, Target: pathQueue, Actions: []string{adminapi.ActionRead}, Stream: true}
	bodyReaders   = adminapi.Rule{Target: pathQueue, Actions: []string{adminapi.ActionRead, actionReceive}, Sensitive: true}
)

func identityReaders(of adminapi.TargetFunc) adminapi.Rule {
	return adminapi.Rule{Target: of, Actions: []string{adminapi.ActionRead}, Sensitive: true}
}

func ownAccount(_ *http.Request, own string) adminapi.Target { return adminapi.Account(own) }

func pathAccount(r *http.Request, _ string) adminapi.Target {
	return adminapi.Account(r.PathValue("account"))
}

var pathQueue, pathTopic = adminapi.PathResource(trouble.QueueSubject), adminapi.PathResource(trouble.TopicSubject)

func (s *server) pathSubscription(r *http.Request, _ string) adminapi.Target {
	return s.ownerOf(r.PathValue("arn"))
}

func (s *server) queryARN(r *http.Request, own string) adminapi.Target {
	if arn := r.FormValue("arn"); arn != "" {
		return s.ownerOf(arn)
	}
	return adminapi.Account(own)
}

func queueTarget(key sqs.QueueKey) adminapi.Target {
	return serviceTarget("sqs", key.Account, key.Name)
}

// serviceTarget returns the authorization target: a topic for "sns", the whole account for "", and otherwise a queue.
func serviceTarget(service, account, name string) adminapi.Target {
	switch service {
	case "":
		return adminapi.Account(account)
	case "sns":
		return trouble.SubjectOfTopic(sns.TopicKey{Account: account, Name: name})
	}
	return adminapi.Target{Type: trouble.QueueSubject, Account: account, Name: name}
}

// arnTarget returns an ARN's authorization target: the topic for a subscription, and no account for an invalid ARN.
func arnTarget(text string) adminapi.Target {
	arn, _ := arns.Parse(text)
	name, _, _ := strings.Cut(arn.Resource, ":")
	return serviceTarget(arn.Service, arn.Account, name)
}

// permit returns an error unless the route's rule authorizes the caller.
func (s *server) permit(r *http.Request, c caller, route adminapi.Route) error {
	switch rule := route.Rule; {
	case c.isOperator(), c.token != nil && slices.Contains(rule.Scopes, c.token.Scope):
		return nil
	case c.user != nil && rule.Target != nil:
		if account := r.PathValue("account"); account != "" && !c.sees(account) { // applies regardless of the rule's Target
			return errOtherAccount
		}
		return s.permitUser(r, c, rule.Target(r, c.user.Account), rule.Actions...)
	case len(rule.Scopes) > 0:
		return refusef(http.StatusForbidden, "%s requires the root key or a token with scope %s", operationName(r, route), rule.Scopes[0])
	}
	return refusef(http.StatusForbidden, "%s requires the root key or a token with scope admin", operationName(r, route))
}

// operationName returns the name of a request's operation, for error messages. All AWS actions share one route, and an
// SNS action cannot be named: it is in the body, which is not parsed until the caller is authorized.
func operationName(r *http.Request, route adminapi.Route) string {
	if route.Name != "CallAPI" {
		return route.Name
	}
	if action, ok := strings.CutPrefix(r.Header.Get("X-Amz-Target"), "AmazonSQS."); ok {
		return fmt.Sprintf("sqs:%.64s", action)
	}
	return "calling an AWS API"
}

func (s *server) permitUser(r *http.Request, c caller, t adminapi.Target, actions ...string) error {
	if !c.sees(t.Account) {
		return errOtherAccount
	}
	resource, err := s.resource(t)
	if err != nil {
		return err
	}
	for _, action := range actions {
		if verdict := s.decide(c.user, action, resource, s.requestFacts(r, c)); !verdict.Allowed() {
			return refusef(http.StatusForbidden, "%s", s.explain(c.user, action, resource, verdict))
		}
	}
	return nil
}

var errOtherAccount = refusef(http.StatusForbidden, "on the admin port, a user can access only its own account")

// permitRedrive authorizes a user's redrive to an explicit destination. It rejects a destination in another account,
// one that denies the user sqs:SendMessage, and a move that would expose messages that the user may not read in the
// source queue. Without a destination, messages only return to queues that had already accepted them.
func (s *server) permitRedrive(r *http.Request, destination *sqs.QueueKey) error {
	c := callerOf(r)
	if c.isOperator() || destination == nil {
		return nil
	}
	to := queueTarget(*destination)
	resource, err := s.resource(to)
	if err != nil {
		return err
	}
	return cmp.Or(s.permitUser(r, c, to, adminapi.ActionAdmin), s.permitUser(r, c, queueTarget(pathKey(r)), actionReceive),
		s.rejectDenied(r, c, "sqs:SendMessage", resource))
}

// rejectDenied fails if access is enforced and a user is explicitly denied an action. It requires no Allow.
func (s *server) rejectDenied(r *http.Request, c caller, action string, resource *policy.Resource) error {
	if s.Node.Settings().Access != raftfsm.PoliciesEnforce {
		return nil
	}
	v := s.decide(c.user, action, resource, s.requestFacts(r, c))
	if v.Reason == policy.IdentityDeny || v.Reason == policy.ResourceDeny || v.OverLimit {
		return refusef(http.StatusForbidden, "%s", s.explain(c.user, action, resource, v))
	}
	return nil
}
