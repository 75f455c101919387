package identityapi

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// uncheckedRoleID is the role ID in the sessions of a role that does not exist, which only open access issues.
const uncheckedRoleID = "AROAUNCHECKEDSESSIONS"

var (
	errValidation       = awsapi.Error{Code: "ValidationError", Status: http.StatusBadRequest}
	errSealedSessionKey = awsapi.Unavailable.With("This node lacks the master key needed for the role's session key. Try another node, or check --master-key-file.")
)

// sessionRequest is what the actions that assume a role have in common.
type sessionRequest struct {
	arn, account, roleName string
	name                   string
	seconds                int64
	provider               string // see rolesession.Token

	// Authorize the request against identities and role, which may be stale until catchUp.
	identities *iam.State
	role       *iam.Role // nil if the role does not exist
}

// readSessionRequest validates RoleArn, RoleSessionName and DurationSeconds, rejects session policies, and looks up
// the role. Call it after reading the action's other parameters.
func readSessionRequest(r *request) (s sessionRequest, err error) {
	if err := s.read(r); err != nil {
		return s, err
	}
	s.lookUp(r.State.Identities())
	return s, r.RequireVersion(rolespec.Version)
}

func (s *sessionRequest) lookUp(identities *iam.State) {
	s.identities, s.role = identities, identities.RoleByARN(s.arn)
}

// catchUp looks up the role again, in a state that has every change committed before the request.
func (s *sessionRequest) catchUp(r *request) error {
	identities, err := r.State.CurrentIdentities(r.Context())
	if err != nil {
		return err
	}
	if r.State.Settings().Access != r.Settings.Access {
		return raftfsm.ErrOutdated
	}
	s.lookUp(identities)
	return nil
}

// read quotes no values in its errors, because a misplaced parameter could be a token.
func (s *sessionRequest) read(r *request) error {
	s.arn, _ = r.In.Text("RoleArn")
	s.name, _ = r.In.Text("RoleSessionName")
	var given bool
	if s.seconds, given = r.In.Int("DurationSeconds"); !given {
		s.seconds = rolespec.DefaultSession
	}
	inline, _ := r.In.Text("Policy")
	managed, _ := r.In.Structs(wire.List{Query: "PolicyArns", Member: "member"})
	a, isARN := arns.Parse(s.arn)
	s.account, s.roleName = a.Account, a.Resource[strings.LastIndexByte(a.Resource, '/')+1:]
	const maxARN = 2048
	switch {
	case r.In.Err() != nil:
		return errValidation.With(r.In.Err().Error())
	case !isARN || len(s.arn) > maxARN || a.Service != "iam" || !arns.IsAccountID(a.Account) || !strings.HasPrefix(a.Resource, "role/") || s.roleName == "":
		return errValidation.With("RoleArn must be the ARN of a role, such as " + r.Settings.Partition.IAM(r.Settings.Account, "role/NAME") + ".")
	case !rolesession.IsName(s.name):
		return errValidation.With("RoleSessionName must have 2 to 64 letters, digits or characters of _+=,.@-")
	case s.seconds < rolespec.MinSession || s.seconds > rolespec.MaxSession:
		return errValidation.With(fmt.Sprintf("DurationSeconds must be from %d to %d.", rolespec.MinSession, rolespec.MaxSession))
	case inline != "" || len(managed) > 0: // ignoring them would grant more than the caller intended
		return errValidation.With("Holdfast does not support session policies (Policy and PolicyArns). Create a role with fewer permissions instead.")
	}
	return nil
}

// resource returns the role with its trust policy. A missing role trusts nobody.
func (s *sessionRequest) resource(partition arns.Partition) *policy.Resource {
	if s.role == nil {
		return &policy.Resource{ARN: partition.Normalize(s.arn), Account: s.account}
	}
	return policy.RoleResource(partition, s.role)
}

// issueSession writes the members Credentials and AssumedRoleUser. If access is enforced, the request must have been
// authorized for s.role, by a policy or with AllowByToken. The first session of a role restarts the request.
//
// While access is open nothing was checked, so the credentials are signed with a key that is then discarded. They
// select the account, and stop working when access is enforced.
func issueSession(r *request, s sessionRequest) (err error) {
	now := r.State.Now()
	t := rolesession.Token{
		Account: s.account, RoleID: uncheckedRoleID, Name: s.name, Provider: s.provider,
		Issued: now, Expires: (now/1000 + iam.Time(s.seconds)) * 1000, // the response has whole seconds
	}
	if s.role != nil {
		t.RoleID, s.roleName = s.role.ID, s.role.Name
	}
	var key string
	switch {
	case !r.Enforced():
		key = rolesession.NewKey()
	case s.seconds > int64(s.role.MaxSessionSeconds):
		return errValidation.With("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.")
	case s.role.SessionKey == nil:
		return addSessionKey(r, s)
	default:
		if key, err = r.State.Keyring().Open(s.role.SessionKey); err != nil {
			return errSealedSessionKey // the node's readiness check reports the details
		}
	}
	credentials, ok := rolesession.Issue(t, key)
	if !ok {
		return errValidation.With("The URL of the OpenID Connect provider is too long for a session token.")
	}
	r.Out.OpenMember("Credentials")
	r.Out.Text("AccessKeyId", credentials.KeyID)
	r.Out.Text("SecretAccessKey", credentials.Secret)
	r.Out.Text("SessionToken", credentials.Token)
	r.Out.Text("Expiration", time.UnixMilli(int64(t.Expires)).UTC().Format(time.RFC3339))
	r.Out.CloseMember("Credentials")
	r.Out.OpenMember("AssumedRoleUser")
	r.Out.Text("AssumedRoleId", t.RoleID+":"+s.name)
	r.Out.Text("Arn", r.Settings.Partition.Session(s.account, s.roleName, s.name))
	r.Out.CloseMember("AssumedRoleUser")
	return nil
}

// addSessionKey proposes a session key, and restarts the request. The next attempt signs with whichever key was stored
// first. It is also authorized again, so a session cannot outlive a revocation on the strength of an older trust policy.
func addSessionKey(r *request, s sessionRequest) error {
	if err := checkFirstSecret(r, s.identities); err != nil {
		return err
	}
	sealed, err := r.State.Keyring().Seal(s.identities, rolespec.SessionKeyID(s.role.ID), rolesession.NewKey())
	if err != nil {
		return errSealedSessionKey
	}
	add := iam.AddSessionKey{Account: s.account, Role: s.role.Name, RoleID: s.role.ID, Secret: sealed}
	_, err = awsapi.Do[iam.Updated](r, iam.Update{Changes: []iam.Change{add}})
	if e, ok := errors.AsType[*iam.Error](err); err == nil || ok && (e.Reason == iam.ReasonOtherMasterKey || e.Reason == iam.ReasonNoSuchRole) {
		return raftfsm.ErrOutdated
	}
	return iamError(err)
}

// checkFirstSecret fails if a session key would be the cluster's first secret, and encrypted with a master key that
// has not reached every member yet. Those members would stop serving.
func checkFirstSecret(r *request, identities *iam.State) error {
	member, ok := r.State.(clusterMember)
	if !ok || identities.HasSecrets() || len(member.MembersWithoutMasterKey(r.Context(), r.State.Keyring().Newest())) == 0 {
		return nil
	}
	return awsapi.Unavailable.With("This node cannot create the role's session key, because another member lacks this node's newest master key. " +
		"Try another node, or finish the rotation by restarting every member with the same --master-key-file.")
}
