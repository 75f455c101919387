package lambdaapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// onFunction authorizes an action on the ARN that the request names, with its qualifier.
func onFunction(r *awsapi.Request, action string) error {
	ref := refOf(r)
	return ref.authorize(r, action, r.State.Resource(ref.resource()))
}

// onLatest is like onFunction, but ignores the qualifier $LATEST, so that an Allow on all qualifiers does not permit
// changes to the function itself.
func onLatest(r *awsapi.Request, action string) error {
	ref := refOf(r)
	if ref.isLatest() {
		ref.qualifier = ""
	}
	return ref.authorize(r, action, r.State.Resource(ref.resource()))
}

func (ref functionRef) authorize(r *awsapi.Request, action string, resource *raftfsm.Resource) error {
	arn := functionARN(r, qualify(ref.Name, ref.qualifier))
	if r.Settings.Version < function.Version { // no function has a policy or tags yet, so it needs no precondition
		return r.Authorize(action, &policy.Resource{ARN: arn, Account: ref.Account}, nil)
	}
	return r.AuthorizeAs(action, resource, arn)
}

// mayConfigure supplies the condition keys of a function's configuration. The action authorizes iam:PassRole.
func mayConfigure(r *awsapi.Request, action string) error {
	in := callOf(r).function
	vpc := valueOr(in.VPCConfig, vpcConfig{})
	r.NoteEntry(conditionLists{"lambda:layer": in.Layers, "lambda:subnetids": vpc.SubnetIDs, "lambda:securitygroupids": vpc.SecurityGroupIDs})
	return onLatest(r, action)
}

// conditionLists holds condition keys by their names in lower case.
type conditionLists map[string][]string

// Values implements policy.Facts.
func (c conditionLists) Values(key string) []string {
	if len(c[key]) == 0 {
		return nil
	}
	return c[key]
}

func mayCreateFunction(r *awsapi.Request, action string) error {
	tags := callOf(r).function.Tags
	r.NoteTags(sortedTags(tags))
	if err := mayConfigure(r, action); err != nil || len(tags) == 0 {
		return err
	}
	return onLatest(r, "lambda:TagResource")
}

func mayAddPermission(r *awsapi.Request, action string) error {
	if principal := callOf(r).function.Principal; principal != nil {
		notePrincipal(r, *principal)
	}
	return onFunction(r, action)
}

// mayRemovePermission takes lambda:Principal from the statement that the request removes.
func mayRemovePermission(r *awsapi.Request, action string) error {
	ref := refOf(r)
	resource, arn := r.State.Resource(ref.resource()), functionARN(r, qualify(ref.Name, ref.qualifier))
	for _, s := range valueOr(resource.Parsed().Policy, policy.Document{}).Statements {
		if s.Sid == callOf(r).item && s.Resources[0] == arn {
			notePrincipal(r, s.Principals[0].Name)
		}
	}
	return ref.authorize(r, action, resource)
}

// notePrincipal sets lambda:Principal. An account is always its ID, because a statement may spell it either way.
func notePrincipal(r *awsapi.Request, name string) {
	if a, ok := arns.Parse(name); ok && a.Service == "iam" && a.Resource == "root" {
		name = a.Account
	}
	r.NoteList("lambda:principal", []string{name})
}

func onFunctionTags(r *awsapi.Request, action string) error {
	switch c := callOf(r); r.Action.Name {
	case "TagResource":
		r.NoteTags(sortedTags(c.function.Tags))
	case "UntagResource":
		r.NoteTagKeys(c.Query["tagKeys"])
	}
	return onLatest(r, action)
}
