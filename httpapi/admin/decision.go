package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// decide evaluates policies as the API port does, except that queue and topic policies are ignored for the admin port's
// own actions. Otherwise a resource policy with "Action": "*" would grant administrator rights.
func (s *server) decide(user *policy.Identity, action string, resource *policy.Resource, facts policy.Context) policy.Verdict {
	service, _, _ := strings.Cut(action, ":")
	return policy.Decide(policy.Query{
		Caller: user, Action: action, Resource: resource, Facts: facts,
		Entitled: strings.EqualFold(service, Service) && resource.Account == user.Account,
	})
}

func (s *server) explain(user *policy.Identity, action string, resource *policy.Resource, v policy.Verdict) string {
	is := "is not"
	if v.Allowed() {
		is = "is"
	}
	return fmt.Sprintf("User: %s %s authorized to perform: %s on resource: %s%s", cmp.Or(user.Session, user.ARN), is, action, resource.ARN, v.Why(action))
}

func (s *server) partition() arns.Partition { return s.Node.Settings().Partition }

var errUnknownResourceType = refusef(http.StatusForbidden, "no service declares this type of resource, so it requires the root key or a token with scope admin")

func (s *server) resource(t adminapi.Target) (*policy.Resource, error) {
	if declared, ok := s.resourceTypes[t.Type]; ok {
		return declared.Lookup(t.Account, t.Name), nil
	}
	return nil, errUnknownResourceType
}

func (s *server) accountResource(account, _ string) *policy.Resource {
	return &policy.Resource{ARN: s.partition().Root(account), Account: account}
}

// requestFacts returns the policy condition keys of a request. As on the API port, keys without a value are omitted.
func (s *server) requestFacts(r *http.Request, c caller) policy.Context {
	facts := policy.Context{
		{Key: "aws:SourceIp", Value: s.clientAddress(r)},
		{Key: "aws:SecureTransport", Value: strconv.FormatBool(s.cameByTLS(r))},
		{Key: "aws:UserAgent", Value: r.UserAgent()},
	}
	if c.session != nil {
		facts = append(facts, c.session.Facts...)
	}
	return s.withClusterFacts(slices.DeleteFunc(facts, func(fact policy.ContextValue) bool { return fact.Value == "" }))
}

// withClusterFacts adds the condition keys for the current time and the region, unless facts already has them.
func (s *server) withClusterFacts(facts policy.Context) policy.Context {
	now := s.now()
	for _, fact := range []policy.ContextValue{
		{Key: "aws:CurrentTime", Value: now.Format(time.RFC3339)},
		{Key: "aws:EpochTime", Value: strconv.FormatInt(now.Unix(), 10)},
		{Key: "aws:RequestedRegion", Value: s.Node.Settings().Region},
	} {
		if facts.Values(fact.Key) == nil {
			facts = append(facts, fact)
		}
	}
	return facts
}
