package awsapi

import (
	"cmp"
	"regexp"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
)

// trail is what the audit log needs of the answer to a request.
type trail struct {
	code, message string // of an error
	response      map[string]any
	omitted       bool
}

// OmitFromAudit keeps a request that has no effect out of the audit log, unless it fails.
func (r *Request) OmitFromAudit() { r.trail.omitted = true }

// audit gives the audit log a request that has been answered.
func (r *Request) audit(status int) {
	log := r.Config.Audit
	if log == nil || !log.Takes(r.Action.Data, r.trail.code != "") || r.trail.omitted {
		return
	}
	e := audit.Event{
		Time: time.UnixMilli(int64(r.server.broker.Now())), Source: r.Service.Name + ".amazonaws.com", Name: cmp.Or(r.Action.Name, "Unknown"),
		Identity: r.auditIdentity(), Region: r.Settings.Region, Address: r.SourceIP(), UserAgent: string(r.HTTP.UserAgent()),
		ErrorCode: r.trail.code, Response: r.trail.response, RequestID: string(r.id[:]), ReadOnly: r.Action.ReadOnly, Data: r.Action.Data,
	}
	if status == fasthttp.StatusForbidden || status >= fasthttp.StatusInternalServerError {
		e.ErrorMessage = r.trail.message // other errors repeat the value that is wrong, whatever it is
	}
	e.Account = cmp.Or(e.Identity.Account, r.Settings.Account)
	if r.call != nil {
		e.Account = r.call.Account
	}
	if r.In != nil {
		e.Request, e.Resources = r.auditRequest(e.Account)
	}
	if len(e.Resources) > 0 {
		e.Account = e.Resources[0].Account
	}
	log.Record(&e)
}

// awsKeyID is the form of the ids that Holdfast and AWS make. An unknown id of another form is not
// logged: it may be a secret in the wrong place.
var awsKeyID = regexp.MustCompile(`^A[KS]IA[A-Z0-9]{16}$`)

// auditIdentity is who has called or, if the signature was refused, whose key it named.
func (r *Request) auditIdentity() audit.Identity {
	if r.call != nil {
		return r.call.Identity
	}
	c := r.Caller
	if !c.Signed && r.Enforced() && r.signatureRefused() {
		c = r.holderOf(string(r.credential.KeyID()))
	}
	switch {
	case c.User != nil:
		return audit.Identity{Type: audit.IAMUser, PrincipalID: c.User.ID, ARN: c.ARN(r.Settings.Partition), Account: c.Account, KeyID: c.keyID, UserName: c.User.Name}
	case c.keyID != "":
		return audit.Identity{Type: audit.Root, PrincipalID: c.Account, ARN: c.ARN(r.Settings.Partition), Account: c.Account, KeyID: c.keyID}
	case c.Signed:
		return audit.Identity{Type: audit.AWSAccount, Account: c.Account}
	}
	return audit.Identity{Type: audit.Unknown, KeyID: string(awsKeyID.Find(r.credential.KeyID()))}
}

func (r *Request) signatureRefused() bool {
	return r.trail.code == r.Service.errorOf(InvalidSignature).Code || r.trail.code == r.Service.errorOf(UnknownKey).Code
}

// holderOf is whose key that is; zero if nobody's.
func (r *Request) holderOf(keyID string) Caller {
	if keyID != "" && keyID == r.Config.RootKey.ID {
		return Caller{Account: r.Settings.Account, keyID: keyID}
	}
	if user, _ := r.server.broker.Identities().Key(keyID); user != nil {
		return Caller{Account: user.Account, keyID: keyID, User: user}
	}
	return Caller{}
}
