package iam

// Reason identifies why a request was rejected. The values are persisted and must never change.
type Reason string

// The reasons for rejecting a request. The message templates in httpapi/words show which arguments each takes.
const (
	ReasonOtherRevision        Reason = "OtherRevision"
	ReasonOtherMasterKey       Reason = "OtherMasterKey"
	ReasonQuota                Reason = "Quota"
	ReasonNoSuchAccount        Reason = "NoSuchAccount"
	ReasonNoSuchUser           Reason = "NoSuchUser"
	ReasonNoSuchKey            Reason = "NoSuchKey"
	ReasonNoSuchPolicy         Reason = "NoSuchPolicy"
	ReasonNoSuchUserPolicy     Reason = "NoSuchUserPolicy"
	ReasonNoSuchToken          Reason = "NoSuchToken"
	ReasonNotAttached          Reason = "NotAttached"
	ReasonAccountExists        Reason = "AccountExists"
	ReasonUserExists           Reason = "UserExists"
	ReasonKeyExists            Reason = "KeyExists"
	ReasonPolicyExists         Reason = "PolicyExists"
	ReasonTokenExists          Reason = "TokenExists"
	ReasonDefaultAccount       Reason = "DefaultAccount"
	ReasonAccountHasIdentities Reason = "AccountHasIdentities"
	ReasonAccountHasResources  Reason = "AccountHasResources"
	ReasonUserHasKeys          Reason = "UserHasKeys"
	ReasonUserHasInline        Reason = "UserHasInline"
	ReasonUserHasAttached      Reason = "UserHasAttached"
	ReasonPolicyAttached       Reason = "PolicyAttached"
	ReasonPolicyBuiltIn        Reason = "PolicyBuiltIn"
	ReasonInlineTooLarge       Reason = "InlineTooLarge"
	ReasonBadAccountID         Reason = "BadAccountID"
	ReasonBadName              Reason = "BadName"
	ReasonBadPath              Reason = "BadPath"
	ReasonBadKeyID             Reason = "BadKeyID"
	ReasonBadLength            Reason = "BadLength"
	ReasonBadQuota             Reason = "BadQuota"
	ReasonBadScope             Reason = "BadScope"
	ReasonRepeatedTag          Reason = "RepeatedTag"
	ReasonPanicked             Reason = "Panicked"
)
