package resources

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/rolespec"
)

type role struct {
	resource
	name     string
	settings roleSettings
	inline   map[string]string // documents by policy name
	attach   []string          // names or ARNs of managed policies
	tags     map[string]string
	grants   []grant
}

// roleSettings are the members of CreateRole that a file can declare.
type roleSettings struct {
	Path                     string
	Description              string
	MaxSessionDuration       int
	AssumeRolePolicyDocument document
}

// defaultRoleSettings has the values of the members that a file omits.
var defaultRoleSettings = roleSettings{Path: "/", MaxSessionDuration: rolespec.DefaultSession}

// arnResource returns the last part of the role's ARN.
func (r *role) arnResource() string { return "role" + r.settings.Path + r.name }

// trustable are the services that can act as a role.
var trustable = []string{"events", "lambda", "scheduler"}

const serviceSuffix = ".amazonaws.com"

func isAWSPrincipal(name string) bool {
	a, isARN := arns.Parse(name)
	kind, _, _ := strings.Cut(a.Resource, "/")
	return arns.IsAccountID(name) || isARN && slices.Contains([]string{"root", "user", "role", "assumed-role"}, kind)
}

// trustPolicy returns a trust policy that allows services, accounts, users and roles to assume a role.
func trustPolicy(trusted []string) document {
	principals := map[string][]string{}
	for _, name := range trusted {
		if isAWSPrincipal(name) {
			principals["AWS"] = append(principals["AWS"], name)
		} else {
			principals["Service"] = append(principals["Service"], strings.TrimSuffix(name, serviceSuffix)+serviceSuffix)
		}
	}
	encoded, _ := json.Marshal(principals) // strings always encode
	return document(`{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":` + string(encoded) + `}]}`)
}

// managedPolicy is a managed policy as the API lists it. The member with its ARN depends on the action.
type managedPolicy struct{ PolicyName, PolicyArn, Arn string }

func (p managedPolicy) arn() string { return cmp.Or(p.PolicyArn, p.Arn) }

// is reports whether a name or ARN from the file refers to the policy.
func (p managedPolicy) is(declared string) bool {
	return declared == p.arn() || strings.EqualFold(declared, p.PolicyName)
}
