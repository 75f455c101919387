package words

import "holdfast.internal/iam"

// IAM returns the client-facing message for an IAM error.
func IAM(e *iam.Error) string {
	text, ok := iamTexts[e.Reason]
	if !ok {
		return unknown(string(e.Reason), e.Args)
	}
	return fill(text, e.Args, nil)
}

var iamTexts = map[iam.Reason]string{
	iam.ReasonOtherRevision:        "The identities were modified concurrently. Try again.",
	iam.ReasonPanicked:             "The request failed because of an internal error, and nothing was changed.",
	iam.ReasonOtherMasterKey:       "The master key was rotated during the request. Try again.",
	iam.ReasonQuota:                "Cannot exceed quota for {0}: {1}",
	iam.ReasonNoSuchAccount:        "The account {0} cannot be found.",
	iam.ReasonNoSuchUser:           "The user with name {0} cannot be found.",
	iam.ReasonNoSuchKey:            "The Access Key with id {0} cannot be found.",
	iam.ReasonNoSuchPolicy:         "Policy {0} was not found.",
	iam.ReasonNoSuchUserPolicy:     "The user policy with name {0} cannot be found.",
	iam.ReasonNoSuchToken:          "The token {0} cannot be found.",
	iam.ReasonNotAttached:          "Policy {0} is not attached to the user.",
	iam.ReasonAccountExists:        "The account {0} already exists.",
	iam.ReasonUserExists:           "User with name {0} already exists.",
	iam.ReasonKeyExists:            "The Access Key with id {0} already exists.",
	iam.ReasonPolicyExists:         "A policy called {0} already exists. Duplicate names are not allowed.",
	iam.ReasonTokenExists:          "The token {0} already exists.",
	iam.ReasonDefaultAccount:       "Cannot delete the account {0}, it is the cluster's default account.",
	iam.ReasonAccountHasIdentities: "Cannot delete the account {0}, must delete its users, roles, policies and OpenID Connect providers first.",
	iam.ReasonAccountHasResources:  "Cannot delete the account {0}, must delete its queues, topics, functions, event source mappings, alarms, event buses, rules, schedules, schedule groups, log groups and delivery sources first.",
	iam.ReasonAccountHasEntries:    "Cannot delete the account {0}, must remove its entries from the settings lambda, lambda-timeout and lambda-concurrency first. If {1} is in lambda, run: holdfast function unbind '{1}'",
	iam.ReasonUserHasKeys:          "Cannot delete entity, must delete access keys first.",
	iam.ReasonUserHasInline:        "Cannot delete entity, must delete policies first.",
	iam.ReasonUserHasAttached:      "Cannot delete entity, must detach all policies first.",
	iam.ReasonPolicyAttached:       "Cannot delete a policy attached to entities.",
	iam.ReasonPolicyBuiltIn:        "Policy {0} is built in, and cannot be changed.",
	iam.ReasonInlineTooLarge:       "Maximum policy size of {0} bytes exceeded for user {1}",
	iam.ReasonBadAccountID:         "The account id '{0}' is invalid. It must be 12 digits.",
	iam.ReasonBadName:              "The specified value '{1}' for {0} is invalid. It must contain 1 to {2} alphanumeric characters and/or the following: +=,.@_-",
	iam.ReasonBadPath:              "The specified value for path is invalid. It must begin and end with / and contain at most 512 printable ASCII characters.",
	iam.ReasonBadKeyID:             "An access key id must have 3 to 128 printable ASCII characters other than / , = and must not be 12 digits.",
	iam.ReasonBadLength:            "The specified value for {0} is invalid. It must have {1} to {2} characters.",
	iam.ReasonBadQuota:             "A quota cannot be negative.",
	iam.ReasonBadScope:             "The scope '{0}' is invalid. It must be metrics, read or admin.",
	iam.ReasonNoSuchRole:           "The role with name {0} cannot be found.",
	iam.ReasonNoSuchRolePolicy:     "The role policy with name {0} cannot be found.",
	iam.ReasonNotAttachedToRole:    "Policy {0} is not attached to the role.",
	iam.ReasonRoleExists:           "Role with name {0} already exists.",
	iam.ReasonRoleInlineTooLarge:   "Maximum policy size of {0} bytes exceeded for role {1}",
	iam.ReasonBadMaxSession:        "The specified value '{0}' for maxSessionDuration is invalid. It must be from {1} to {2} seconds.",
	iam.ReasonNoSuchOIDCProvider:   "The OpenID Connect provider {0} cannot be found.",
	iam.ReasonOIDCProviderExists:   "Provider with url https://{0} already exists.",
	iam.ReasonRepeatedTag:          "Duplicate tag keys found. Please note that Tag keys are case insensitive.",
}
