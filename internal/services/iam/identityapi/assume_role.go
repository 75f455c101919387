package identityapi

import (
	"regexp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/rolespec"
)

// The format of ExternalId (STS API reference, AssumeRole).
const maxExternalID = 1224

var externalID = regexp.MustCompile(`^[\w+=,.@:/-]{2,}$`)

func assumeRole(r *request) error {
	if err := checkAssumeRoleParameters(r); err != nil {
		return err
	}
	s, err := readSessionRequest(r)
	if err != nil {
		return err
	}
	if err := r.CountSession(r.Caller.Account); err != nil {
		return err
	}
	if err := s.catchUp(r); err != nil {
		return err
	}
	if err := authorizeAssumeRole(r, &s); err != nil {
		return err
	}
	if r.Caller.IsSession() && s.seconds > rolespec.DefaultSession {
		return errValidation.With("The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.")
	}
	return issueSession(r, s)
}

// authorizeAssumeRole gives a caller of another account neither the reason for a denial nor the role's own ARN, because
// both would reveal whether the role exists.
func authorizeAssumeRole(r *request, s *sessionRequest) error {
	if !r.Enforced() {
		return nil
	}
	err := r.Authorize("sts:AssumeRole", s.resource(r.Settings.Partition), nil)
	if err != nil && s.account != r.Caller.Account {
		return awsapi.AccessDenied.With("User: " + r.Caller.ARN(r.Settings.Partition) + " is not authorized to perform: sts:AssumeRole on resource: " +
			s.arn + ". The role must exist, and both its trust policy and the caller's policies must allow the action.")
	}
	return err
}

// checkAssumeRoleParameters checks the parameters that only AssumeRole has. Policies could depend on the unsupported
// ones, so they are rejected rather than ignored.
func checkAssumeRoleParameters(r *request) error {
	if id, given := r.In.Text("ExternalId"); given && (len(id) > maxExternalID || !externalID.MatchString(id)) {
		return errValidation.With("ExternalId must have 2 to 1224 letters, digits or characters of _+=,.@:/-")
	}
	hasText := func(name string) bool { text, _ := r.In.Bytes(name); return len(text) > 0 }
	hasItems := func(name string) bool {
		items, _ := r.In.Structs(wire.List{Query: name, Member: "member"})
		return len(items) > 0
	}
	var feature string
	switch {
	case hasItems("Tags") || hasItems("TransitiveTagKeys"):
		feature = "session tags (Tags and TransitiveTagKeys). Tag the role instead."
	case hasText("SerialNumber") || hasText("TokenCode"):
		feature = "MFA (SerialNumber and TokenCode). Omit both parameters."
	case hasText("SourceIdentity"):
		feature = "SourceIdentity. Identify the caller with RoleSessionName instead."
	case hasItems("ProvidedContexts"):
		feature = "ProvidedContexts. Omit the parameter."
	default:
		return nil
	}
	return errValidation.With("Holdfast does not support " + feature)
}

// sessionConditionKey returns the condition keys of a request for a session.
func sessionConditionKey(r *request, key string) (value string) {
	switch key {
	case "sts:externalid":
		if r.Action.Name == "AssumeRole" {
			value, _ = r.In.Text("ExternalId")
		}
	case "sts:rolesessionname":
		value, _ = r.In.Text("RoleSessionName")
	}
	return value
}
