package httpapi

import (
	"cmp"
	"errors"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/iamapi"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// identityAPI is IAM or STS. Both are in the Query protocol only, and have the error document of SNS.
type identityAPI struct {
	service, version, namespace string
	actions                     map[string]*action
}

var identityAPIs = []*identityAPI{
	{serviceIAM, iamapi.Version, iamapi.Namespace, iamActions()},
	{serviceSTS, stsVersion, stsNamespace, stsActions},
}

func iamActions() map[string]*action {
	var actions []action
	for _, a := range iamapi.Actions {
		actions = append(actions, action{name: a.Name, output: a.Output, run: func(r *request) error { return runIAM(r, a) }})
	}
	return table(iamapi.Namespace, actions...)
}

// identityAPIOf tells by the action, else by the version or by what the request was signed
// for; nil if it is of neither.
func (r *request) identityAPIOf(name string) *identityAPI {
	if sqsActions[name] != nil || snsActions[name] != nil {
		return nil
	}
	var likely *identityAPI
	version, _ := r.in.Text("Version")
	for _, api := range identityAPIs {
		switch {
		case api.actions[name] != nil:
			return api
		case version == api.version, version == "" && isScopedTo(r.credential, api.service):
			likely = api
		}
	}
	return likely
}

const (
	errCannotSeal      notServedError = "This node lacks the master key needed to encrypt the secret access key. Try another node, or check --master-key-file."
	errNoIdentitiesYet notServedError = "IAM actions require state version 3. Upgrade every member of the cluster."
)

func runIAM(r *request, a iamapi.Action) error {
	if !r.caller.signed {
		return r.conclude(policy.Verdict{}, serviceIAM+":"+a.Name, "")
	}
	broker := r.server.broker
	identities, err := broker.CurrentIdentities(r.server.context)
	if err != nil {
		return err
	}
	if broker.Settings().Access != r.settings.Access {
		return raftfsm.ErrOutdated
	}
	call := iamapi.Request{
		In: r.in, Out: r.out, Region: r.settings.Region, Partition: r.settings.Partition, Account: r.caller.account,
		Identities: identities, Keyring: broker.Keyring(), Gateway: iamGateway{r},
	}
	if r.caller.user != nil {
		call.Caller = r.caller.user.Name
	}
	return iamAnswer(a.Run(call))
}

// iamAnswer words the refusals of an action, and passes other errors on.
func iamAnswer(err error) error {
	if refusal, ok := errors.AsType[*iam.Error](err); ok {
		return &snsWireError{Code: sns.Code(refusal.Code), Message: words.IAM(refusal)}
	}
	if refusal, ok := errors.AsType[*iamapi.Error](err); ok {
		return &snsWireError{Code: sns.Code(refusal.Code), Message: refusal.Message}
	}
	if _, ok := errors.AsType[*keyring.MissingError](err); ok {
		return errCannotSeal // readiness has the details
	}
	if errors.Is(err, raftfsm.ErrNotInForce) {
		return errNoIdentitiesYet
	}
	return err
}

// faultForm is the HTTP status and the XML namespace of an error in the document of SNS.
func (r *request) faultForm(code sns.Code) (status int, namespace string) {
	if r.identityAPI == nil {
		return snsStatus(code), snsNamespace
	}
	return cmp.Or(snsStatuses[code], iamapi.Status(iam.Code(code))), r.identityAPI.namespace
}

// iamGateway is the iamapi.Gateway of a request.
type iamGateway struct{ r *request }

func (g iamGateway) Authorize(p iamapi.Permission) error {
	if !g.r.enforced() {
		return nil
	}
	q := g.r.query(p.Action, &policy.Resource{ARN: p.Resource, Account: g.r.caller.account, Tags: policy.Tags(p.ResourceTags)})
	q.Facts = p.Facts(q.Facts)
	return g.r.conclude(policy.Decide(q), p.Action, p.Resource)
}

func (g iamGateway) Update(u iam.Update) (iam.Updated, error) {
	return do[iam.Updated](g.r, u)
}
