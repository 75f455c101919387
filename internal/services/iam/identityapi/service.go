// Package identityapi serves IAM and STS over the Query protocol. The IAM actions are implemented in httpapi/iamapi.
//
// The package has no test files. The tests of httpapi and internal/services cover it.
package identityapi

import (
	"context"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/oidc"
	"holdfast.internal/internal/httpapi/awsapi"
)

type request = awsapi.Request

// clusterMember is what STS uses of a broker besides awsapi.State. It is optional, because that interface is part of
// httpapi.Broker, whose existing implementations must still compile.
type clusterMember interface {
	IssuerKeys(context.Context, *iam.OIDCProvider, *oidc.Token) ([]iam.OIDCKey, error)
	MembersWithoutMasterKey(ctx context.Context, fingerprint string) []string
}

var _ clusterMember = (*cluster.Node)(nil)

func newService(name, version, namespace string, actions []awsapi.Action) *awsapi.Service {
	return &awsapi.Service{
		Name: name, Actions: awsapi.Actions(name, actions), Version: version, Namespace: namespace, MatchQuery: matchQuery,
		QueryAction: queryAction,
		Global:      true, NetworkOnly: true,
		RateExempt:     true, // so that a key that exhausts the rate limit can still be revoked
		AuditResources: auditCollections,
	}
}

// queryAction reports an unknown action as unsupported, because most of IAM and STS is.
func queryAction(r *request) (*awsapi.Action, error) {
	if name, _ := r.In.Text("Action"); name != "" && r.Service.Actions[name] == nil {
		return nil, awsapi.UnknownOperation.With("Holdfast does not support the " + strings.ToUpper(r.Service.Name) + " action " + name +
			". It has users, access keys, roles, policies and OIDC providers, but no groups, instance profiles, permissions boundaries, MFA or SAML.")
	}
	return awsapi.QueryAction(r)
}

// matchQuery ranks how well a Query request matches this service. The Action decides. If no service has that action,
// the Version decides, or the credential scope if the request has no Version.
func matchQuery(r *request, m awsapi.Match) awsapi.Match {
	switch version, _ := r.In.Bytes("Version"); {
	case m&awsapi.ByAction != 0:
		return awsapi.Certain
	case m&awsapi.ByVersion != 0:
		return awsapi.Likely
	case len(version) > 0:
		return 0
	}
	return m
}

func auditCollections(_ *request, p awsapi.Parameters, _ string) []audit.Resource {
	p.Map("tags", wire.Map{Query: "Tags", Entry: "member", Key: "Key", Value: "Value"})
	p.Map("inlinePolicies", wire.Map{Query: "InlinePolicies", Entry: "member", Key: "Key", Value: "Value"})
	p.List("policyArns", wire.List{Query: "PolicyArns", Member: "member"})
	p.List("clientIDList", wire.List{Query: "ClientIDList", Member: "member"})
	p.List("tagKeys", wire.List{Query: "TagKeys", Member: "member"})
	return nil
}
