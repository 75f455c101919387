package iamapi

import (
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

// Permission is the action and resource that a request must be authorized for, with the values of its condition keys.
type Permission struct {
	Action       string // such as iam:CreateUser
	Resource     string
	ResourceTags []iam.Tag
	RequestTags  []iam.Tag
	TagKeys      []string
	PolicyARN    string // ARN of the policy being attached or detached
}

// Facts adds the IAM-specific condition keys to the keys that are common to all requests.
func (p Permission) Facts(common policy.Facts) policy.Facts { return facts{p, common} }

type facts struct {
	Permission
	common policy.Facts
}

// Values implements policy.Facts.
func (f facts) Values(key string) []string {
	switch family, tag, _ := strings.Cut(key, "/"); {
	case family == "aws:requesttag":
		return policy.TagValues(policy.Tags(f.RequestTags), tag)
	case key == "aws:tagkeys":
		return f.TagKeys
	case key == "iam:policyarn" && f.PolicyARN != "":
		return []string{f.PolicyARN}
	}
	return f.common.Values(key)
}
