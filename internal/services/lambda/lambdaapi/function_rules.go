package lambdaapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
)

// onFunction authorizes an action on the ARN that the request names, with its qualifier.
func onFunction(r *awsapi.Request, action string) error {
	ref := refOf(r)
	return r.AuthorizeAs(action, r.State.Resource(ref.resource()), functionARN(r, qualify(ref.Name, ref.qualifier)))
}

// onLatest is like onFunction, but ignores the qualifier $LATEST, which would otherwise evade a Deny on the function.
func onLatest(r *awsapi.Request, action string) error {
	if ref := refOf(r); ref.isLatest() {
		return r.AuthorizeResource(action, ref.resource(), false)
	}
	return onFunction(r, action)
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
		r.NoteList("lambda:principal", []string{*principal})
	}
	return onFunction(r, action)
}

// mayRemovePermission takes lambda:Principal from the statement that the request removes.
func mayRemovePermission(r *awsapi.Request, action string) error {
	ref := refOf(r)
	resource, arn := r.State.Resource(ref.resource()), functionARN(r, qualify(ref.Name, ref.qualifier))
	for _, s := range valueOr(resource.Parsed().Policy, policy.Document{}).Statements {
		if s.Sid == callOf(r).item && s.Resources[0] == arn {
			r.NoteList("lambda:principal", []string{s.Principals[0].Name})
		}
	}
	return r.AuthorizeAs(action, resource, arn)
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
