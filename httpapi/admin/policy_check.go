package admin

import (
	"cmp"
	"net/http"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// Check is the body of POST /accounts/{account}/check, which simulates a policy decision.
type Check struct {
	User     string              `json:"user"`
	Role     string              `json:"role,omitempty"` // checks a session of this role instead of a user
	Action   string              `json:"action"`
	Resource string              `json:"resource"`          // an ARN, *, or the name of a queue or topic of the account
	Context  map[string][]string `json:"context,omitempty"` // condition keys; time and region are added if absent
}

// maxCheckValues limits the number of values in Check.Context, which is searched once for every policy condition.
const maxCheckValues = 256

// Decision is the response to a Check.
type Decision struct {
	Allowed   bool   `json:"allowed"`
	Reason    string `json:"reason"`
	Policy    string `json:"policy,omitempty"`    // the identity policy that decided; empty if a resource policy or no policy did
	Statement int    `json:"statement,omitempty"` // 1-based index of the deciding statement
	Sid       string `json:"sid,omitempty"`
	Enforced  bool   `json:"enforced"` // true if the access setting is enforce
}

func (s *server) postCheck(r *http.Request, state *iam.State) (any, error) {
	check, err := decodeBody[Check](r)
	if err != nil {
		return nil, err
	}
	identity, err := s.checkedIdentity(r, state, check)
	if err != nil {
		return nil, err
	}
	resource, err := s.checkedResource(state, check, identity.Account)
	if err != nil {
		return nil, err
	}
	if !callerOf(r).sees(resource.Account) {
		return nil, errOtherAccount
	}
	var facts policy.Context
	for key, values := range check.Context {
		for _, value := range values {
			facts = append(facts, policy.ContextValue{Key: key, Value: value})
		}
	}
	if len(facts) > maxCheckValues {
		return nil, refusef(http.StatusBadRequest, "the context has %d values; at most %d are allowed", len(facts), maxCheckValues)
	}
	action := strings.TrimSuffix(check.Action, "Batch") // a batch action is authorized as its single-entry action
	v := s.decide(identity, action, resource, s.withClusterFacts(facts))
	return Decision{
		Allowed: v.Allowed(), Reason: s.explain(identity, action, resource, v), Policy: v.Policy, Statement: v.Statement, Sid: v.Sid,
		Enforced: s.Node.Settings().Access == raftfsm.PoliciesEnforce,
	}, nil
}

// checkSession is the name of the session as which a role is checked.
const checkSession = "policy-check"

func (s *server) checkedIdentity(r *http.Request, state *iam.State, check Check) (*policy.Identity, error) {
	if check.Role == "" {
		user, err := findUser(r, state, check.User)
		if err != nil {
			return nil, err
		}
		return policy.UserIn(s.partition(), state, user), nil
	}
	if check.User != "" {
		return nil, refusef(http.StatusBadRequest, "set only one of user and role")
	}
	role, err := findRole(r, state, check.Role)
	if err != nil {
		return nil, err
	}
	return policy.RoleIn(s.partition(), state, role).InSession(checkSession), nil
}

// checkedRole returns a role as the resource of an action. Its trust policy applies only to the actions of STS.
func (s *server) checkedRole(role *iam.Role, service string) *policy.Resource {
	resource := policy.RoleResource(s.partition(), role)
	if service != "sts" {
		resource.Policy = nil
	}
	return resource
}

func (s *server) checkedResource(state *iam.State, check Check, account string) (*policy.Resource, error) {
	service, name, _ := strings.Cut(strings.ToLower(check.Action), ":")
	arn, isARN := arns.Parse(check.Resource)
	switch region, role := s.Node.Settings().Region, state.RoleByARN(check.Resource); {
	case service == "" || name == "" || strings.ContainsAny(check.Action, "*?"):
		return nil, refusef(http.StatusBadRequest, "invalid action %q: expected an action such as sqs:SendMessage", check.Action)
	case policy.IsAccountAction(check.Action):
		return policy.AccountResource(s.Node.Settings().ARNs(), account, check.Action), nil
	case check.Resource == "*":
		return &policy.Resource{ARN: "*", Account: account}, nil
	case role != nil:
		return s.checkedRole(role, service), nil
	case isARN && arn.Service != "sqs" && arn.Service != "sns":
		return cmp.Or(s.findARN(check.Resource), &policy.Resource{ARN: check.Resource, Account: arn.Account}), nil
	case isARN && arn.Region != region:
		return nil, refusef(http.StatusBadRequest, "invalid resource %q: the region of this cluster is %s", check.Resource, region)
	case isARN:
		return s.resource(arnTarget(check.Resource))
	case (service == "sqs" || service == "sns") && check.Resource != "" && !strings.ContainsAny(check.Resource, ":/"):
		return s.resource(serviceTarget(service, account, check.Resource))
	}
	return nil, refusef(http.StatusBadRequest, "invalid resource %q: expected an ARN, *, or (for SQS and SNS actions) a queue or topic name", check.Resource)
}

// findARN looks up a resource by ARN in the registered services. It returns nil if none of them has the resource.
func (s *server) findARN(arn string) (found *policy.Resource) {
	for _, part := range s.parts {
		if found == nil && part.FindARN != nil {
			found = part.FindARN(arn)
		}
	}
	return found
}
