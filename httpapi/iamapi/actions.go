package iamapi

// The API version in requests and the XML namespace of responses.
const (
	Version   = "2010-05-08"
	Namespace = "https://iam.amazonaws.com/doc/2010-05-08/"
)

// Action is one action of the API.
type Action struct {
	Name   string
	Output bool // whether the response has a result element
	run    func(*call) error
}

// Run executes a request. The error is an *Error, an *iam.Error, or an error from r.Gateway or r.Keyring.
func (a Action) Run(r Request) error { return a.run(&call{Request: r, action: a.Name}) }

// Actions lists all supported actions.
var Actions = []Action{
	{Name: "AddClientIDToOpenIDConnectProvider", run: addClientID},
	{Name: "AttachUserPolicy", run: attachUserPolicy},
	{Name: "CreateAccessKey", run: createAccessKey, Output: true},
	{Name: "CreateOpenIDConnectProvider", run: createProvider, Output: true},
	{Name: "CreatePolicy", run: createPolicy, Output: true},
	{Name: "CreatePolicyVersion", run: createPolicyVersion, Output: true},
	{Name: "CreateUser", run: createUser, Output: true},
	{Name: "DeleteAccessKey", run: deleteAccessKey},
	{Name: "DeleteLoginProfile", run: deleteLoginProfile},
	{Name: "DeleteOpenIDConnectProvider", run: deleteProvider},
	{Name: "DeletePolicy", run: deletePolicy},
	{Name: "DeletePolicyVersion", run: deletePolicyVersion},
	{Name: "DeleteUser", run: deleteUser},
	{Name: "DeleteUserPolicy", run: deleteUserPolicy},
	{Name: "DetachUserPolicy", run: detachUserPolicy},
	{Name: "GetAccessKeyLastUsed", run: getAccessKeyLastUsed, Output: true},
	{Name: "GetOpenIDConnectProvider", run: getProvider, Output: true},
	{Name: "GetPolicy", run: getPolicy, Output: true},
	{Name: "GetPolicyVersion", run: getPolicyVersion, Output: true},
	{Name: "GetUser", run: getUser, Output: true},
	{Name: "GetUserPolicy", run: getUserPolicy, Output: true},
	{Name: "ListAccessKeys", run: listAccessKeys, Output: true},
	{Name: "ListAccountAliases", run: accountHasNo("AccountAliases"), Output: true},
	{Name: "ListAttachedUserPolicies", run: listAttachedUserPolicies, Output: true},
	{Name: "ListGroupsForUser", run: userHasNo("Groups"), Output: true},
	{Name: "ListMFADevices", run: userHasNo("MFADevices"), Output: true},
	{Name: "ListOpenIDConnectProviderTags", run: listProviderTags, Output: true},
	{Name: "ListOpenIDConnectProviders", run: listProviders, Output: true},
	{Name: "ListPolicies", run: listPolicies, Output: true},
	{Name: "ListPolicyTags", run: listPolicyTags, Output: true},
	{Name: "ListPolicyVersions", run: listPolicyVersions, Output: true},
	{Name: "ListSSHPublicKeys", run: userHasNo("SSHPublicKeys"), Output: true},
	{Name: "ListServiceSpecificCredentials", run: userHasNo("ServiceSpecificCredentials"), Output: true},
	{Name: "ListSigningCertificates", run: userHasNo("Certificates"), Output: true},
	{Name: "ListUserPolicies", run: listUserPolicies, Output: true},
	{Name: "ListUserTags", run: listUserTags, Output: true},
	{Name: "ListUsers", run: listUsers, Output: true},
	{Name: "ListVirtualMFADevices", run: accountHasNo("VirtualMFADevices"), Output: true},
	{Name: "PutUserPolicy", run: putUserPolicy},
	{Name: "RemoveClientIDFromOpenIDConnectProvider", run: removeClientID},
	{Name: "TagOpenIDConnectProvider", run: tagProvider},
	{Name: "TagPolicy", run: tagPolicy},
	{Name: "TagUser", run: tagUser},
	{Name: "UntagOpenIDConnectProvider", run: untagProvider},
	{Name: "UntagPolicy", run: untagPolicy},
	{Name: "UntagUser", run: untagUser},
	{Name: "UpdateAccessKey", run: updateAccessKey},
	{Name: "UpdateOpenIDConnectProviderThumbprint", run: updateThumbprints},
	{Name: "UpdateUser", run: updateUser},
}
