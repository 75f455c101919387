package iamapi

import (
	"fmt"

	"holdfast.internal/internal/pure/rolespec"
)

// The API version in requests and the XML namespace of responses.
const (
	Version   = "2010-05-08"
	Namespace = "https://iam.amazonaws.com/doc/2010-05-08/"
)

// Action is one action of the API.
type Action struct {
	Name   string
	Output bool   // whether the response has a result element
	since  uint32 // the state version that the action needs, if it is newer than IAM itself
	run    func(*call) error
}

// Run executes a request. The error is an *Error, an *iam.Error, or an error from r.Gateway or r.Keyring.
func (a Action) Run(r Request) error {
	if r.StateVersion < a.since {
		return &Error{unavailable, fmt.Sprintf("The IAM action %s requires state version %d, and the cluster is at version %d. "+
			"Upgrade every member of the cluster.", a.Name, a.since, r.StateVersion)}
	}
	return a.run(&call{Request: r, action: a.Name})
}

// Actions lists all supported actions.
var Actions = []Action{
	{Name: "AttachUserPolicy", run: users.attachPolicy},
	{Name: "CreateAccessKey", run: createAccessKey, Output: true},
	{Name: "CreatePolicy", run: createPolicy, Output: true},
	{Name: "CreatePolicyVersion", run: createPolicyVersion, Output: true},
	{Name: "CreateUser", run: createUser, Output: true},
	{Name: "DeleteAccessKey", run: deleteAccessKey},
	{Name: "DeleteLoginProfile", run: deleteLoginProfile},
	{Name: "DeletePolicy", run: deletePolicy},
	{Name: "DeletePolicyVersion", run: deletePolicyVersion},
	{Name: "DeleteUser", run: deleteUser},
	{Name: "DeleteUserPolicy", run: users.deletePolicy},
	{Name: "DetachUserPolicy", run: users.detachPolicy},
	{Name: "GetAccessKeyLastUsed", run: getAccessKeyLastUsed, Output: true},
	{Name: "GetPolicy", run: getPolicy, Output: true},
	{Name: "GetPolicyVersion", run: getPolicyVersion, Output: true},
	{Name: "GetUser", run: getUser, Output: true},
	{Name: "GetUserPolicy", run: users.getPolicy, Output: true},
	{Name: "ListAccessKeys", run: listAccessKeys, Output: true},
	{Name: "ListAccountAliases", run: accountHasNo("AccountAliases"), Output: true},
	{Name: "ListAttachedUserPolicies", run: users.listAttachedPolicies, Output: true},
	{Name: "ListEntitiesForPolicy", run: listEntitiesForPolicy, Output: true},
	{Name: "ListGroupsForUser", run: userHasNo("Groups"), Output: true},
	{Name: "ListMFADevices", run: userHasNo("MFADevices"), Output: true},
	{Name: "ListPolicies", run: listPolicies, Output: true},
	{Name: "ListPolicyTags", run: listPolicyTags, Output: true},
	{Name: "ListPolicyVersions", run: listPolicyVersions, Output: true},
	{Name: "ListSSHPublicKeys", run: userHasNo("SSHPublicKeys"), Output: true},
	{Name: "ListServiceSpecificCredentials", run: userHasNo("ServiceSpecificCredentials"), Output: true},
	{Name: "ListSigningCertificates", run: userHasNo("Certificates"), Output: true},
	{Name: "ListUserPolicies", run: users.listPolicies, Output: true},
	{Name: "ListUserTags", run: users.listTags, Output: true},
	{Name: "ListUsers", run: listUsers, Output: true},
	{Name: "ListVirtualMFADevices", run: accountHasNo("VirtualMFADevices"), Output: true},
	{Name: "PutUserPolicy", run: users.putPolicy},
	{Name: "TagPolicy", run: tagPolicy},
	{Name: "TagUser", run: users.tag},
	{Name: "UntagPolicy", run: untagPolicy},
	{Name: "UntagUser", run: users.untag},
	{Name: "UpdateAccessKey", run: updateAccessKey},
	{Name: "UpdateUser", run: updateUser},

	{Name: "AttachRolePolicy", run: roles.attachPolicy, since: rolespec.Version},
	{Name: "CreateRole", run: createRole, Output: true, since: rolespec.Version},
	{Name: "DeclareRole", run: declareRole, since: rolespec.Version},
	{Name: "DeleteRole", run: deleteRole, since: rolespec.Version},
	{Name: "DeleteRolePolicy", run: roles.deletePolicy, since: rolespec.Version},
	{Name: "DetachRolePolicy", run: roles.detachPolicy, since: rolespec.Version},
	{Name: "GetRole", run: getRole, Output: true, since: rolespec.Version},
	{Name: "GetRolePolicy", run: roles.getPolicy, Output: true, since: rolespec.Version},
	{Name: "ListAttachedRolePolicies", run: roles.listAttachedPolicies, Output: true, since: rolespec.Version},
	{Name: "ListInstanceProfilesForRole", run: listInstanceProfilesForRole, Output: true, since: rolespec.Version},
	{Name: "ListRolePolicies", run: roles.listPolicies, Output: true, since: rolespec.Version},
	{Name: "ListRoleTags", run: roles.listTags, Output: true, since: rolespec.Version},
	{Name: "ListRoles", run: listRoles, Output: true, since: rolespec.Version},
	{Name: "PutRolePolicy", run: roles.putPolicy, since: rolespec.Version},
	{Name: "TagRole", run: roles.tag, since: rolespec.Version},
	{Name: "UntagRole", run: roles.untag, since: rolespec.Version},
	{Name: "UpdateAssumeRolePolicy", run: updateAssumeRolePolicy, since: rolespec.Version},
	{Name: "UpdateRole", run: updateRole, Output: true, since: rolespec.Version},
	{Name: "UpdateRoleDescription", run: updateRoleDescription, Output: true, since: rolespec.Version},

	{Name: "AddClientIDToOpenIDConnectProvider", run: addClientID, since: rolespec.Version},
	{Name: "CreateOpenIDConnectProvider", run: createProvider, Output: true, since: rolespec.Version},
	{Name: "DeleteOpenIDConnectProvider", run: deleteProvider, since: rolespec.Version},
	{Name: "GetOpenIDConnectProvider", run: getProvider, Output: true, since: rolespec.Version},
	{Name: "ListOpenIDConnectProviderTags", run: listProviderTags, Output: true, since: rolespec.Version},
	{Name: "ListOpenIDConnectProviders", run: listProviders, Output: true, since: rolespec.Version},
	{Name: "RemoveClientIDFromOpenIDConnectProvider", run: removeClientID, since: rolespec.Version},
	{Name: "TagOpenIDConnectProvider", run: tagProvider, since: rolespec.Version},
	{Name: "UntagOpenIDConnectProvider", run: untagProvider, since: rolespec.Version},
	{Name: "UpdateOpenIDConnectProviderThumbprint", run: updateThumbprints, since: rolespec.Version},
}
