package identityapi

import (
	"errors"
	"net/http"
	"strings"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/iamapi"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// IAM returns the IAM API. Each action checks its own permissions instead of relying on an awsapi.Rule.
func IAM() *awsapi.Service {
	var actions []awsapi.Action
	for _, a := range iamapi.Actions {
		run := func(r *request) error { return runIAM(r, a) }
		inProcess := strings.Contains(a.Name, "Role") || a.Name == "ListPolicies" // what the resources file needs; none returns a secret
		actions = append(actions, awsapi.Action{Name: a.Name, Run: run, Rule: awsapi.OnNothing, Output: a.Output, InProcess: inProcess})
	}
	s := newService("iam", iamapi.Version, iamapi.Namespace, actions)
	s.Conditions = map[awsapi.Condition]awsapi.Error{awsapi.Overloaded: {
		Code: "Throttling", Type: awsapi.GenericTypes + "ThrottlingException", Status: http.StatusBadRequest,
		Message: "Rate exceeded: the cluster is overloaded or low on memory or disk space. " +
			"To lock a role out meanwhile, attach AWSDenyAll, or replace a policy with one that is no larger.",
	}}
	s.Code, s.Message = shapeOf, errorMessage
	s.AuditParameters, s.AuditResults = auditParameters, []string{"Arn", "AccessKeyId", "VersionId", "OpenIDConnectProviderArn"}
	return s
}

func auditParameters(p awsapi.Parameters) {
	p.Texts("UserName", "NewUserName", "Path", "NewPath", "Status", "PolicyName", "PolicyArn", "PolicyDocument", "VersionId")
	p.Texts("OpenIDConnectProviderArn", "ClientID")
	p.Texts("RoleName", "AssumeRolePolicyDocument")
	p.Numbers("MaxSessionDuration")
	p.KeyID("AccessKeyId")
}

var (
	errCannotSeal      = awsapi.Unavailable.With("This node lacks the master key needed to encrypt the secret access key. Try another node, or check --master-key-file.")
	errNoIdentitiesYet = awsapi.Unavailable.With("IAM actions require state version 3. Upgrade every member of the cluster.")
)

func runIAM(r *request, a iamapi.Action) error {
	if err := awsapi.OnNothing(r, "iam:"+a.Name); err != nil { // IAM requires a signature even while access is open
		return err
	}
	broker := r.State
	identities, err := broker.CurrentIdentities(r.Context())
	if err != nil {
		return err
	}
	if broker.Settings().Access != r.Settings.Access {
		return raftfsm.ErrOutdated
	}
	call := iamapi.Request{
		In: r.In, Out: r.Out, Region: r.Settings.Region, Partition: r.Settings.Partition, Account: r.Caller.Account,
		Identities: identities, StateVersion: broker.Settings().Version, Keyring: broker.Keyring(), Gateway: iamGateway{r},
	}
	call.Caller, call.BySession = r.Identity().Name, r.Caller.IsSession()
	return iamError(a.Run(call))
}

// iamError translates internal errors into IAM API errors.
func iamError(err error) error {
	if _, ok := errors.AsType[*keyring.MissingError](err); ok {
		return errCannotSeal // the node's readiness check reports the details
	}
	if errors.Is(err, raftfsm.ErrNotInForce) {
		return errNoIdentitiesYet
	}
	return err
}

func shapeOf(code string) awsapi.Error {
	return awsapi.Error{Code: code, Status: iamapi.Status(iam.Code(code)), Atomic: true}
}

func errorMessage(_ *request, err awsapi.ServiceError) (string, bool) {
	if e, ok := errors.AsType[*iam.Error](err); ok {
		return words.IAM(e), true
	}
	if e, ok := errors.AsType[*iamapi.Error](err); ok {
		return e.Message, true
	}
	return "", false
}

// iamGateway implements iamapi.Gateway for one request.
type iamGateway struct{ r *request }

func (g iamGateway) Authorize(p iamapi.Permission) error {
	if !g.r.Enforced() {
		return nil
	}
	return g.r.Authorize(p.Action, &policy.Resource{ARN: p.Resource, Account: g.r.Caller.Account, Tags: policy.Tags(p.ResourceTags)}, p.Facts)
}

func (g iamGateway) Update(u iam.Update) (iam.Updated, error) {
	return awsapi.Do[iam.Updated](g.r, u)
}
