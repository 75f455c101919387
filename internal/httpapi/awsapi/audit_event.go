package awsapi

import (
	"cmp"
	"regexp"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
)

// trail holds the parts of a response that the audit log records.
type trail struct {
	code, message string // error code and message; empty on success
	response      map[string]any
	omitted       bool
}

// OmitFromAudit keeps a request that has no effect out of the audit log, unless it fails.
func (r *Request) OmitFromAudit() { r.trail.omitted = true }

// audit records a completed request in the audit log.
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
		e.ErrorMessage = r.trail.message // other error messages can quote arbitrary request values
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

// awsKeyID matches the access key IDs that Holdfast and AWS generate. An unknown ID in another format is not logged,
// because it may be a secret pasted into the wrong field.
var awsKeyID = regexp.MustCompile(`^A[KS]IA[A-Z0-9]{16}$`)

// auditIdentity returns the caller or, if the signature was rejected, the owner of the key that the request named.
func (r *Request) auditIdentity() audit.Identity {
	if r.call != nil {
		return r.call.Identity
	}
	c := r.Caller
	if !c.Signed && r.Enforced() && r.signatureRefused() {
		c = r.holderOf(string(r.credential.KeyID()))
	}
	switch {
	case c.user != nil:
		return audit.Identity{Type: audit.IAMUser, PrincipalID: c.user.ID, ARN: c.ARN(r.Settings.Partition), Account: c.Account, KeyID: c.keyID, UserName: c.user.Name}
	case c.session != nil:
		return c.session.AuditIdentity()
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

// holderOf returns the owner of an access key or session, or the zero Caller if the key is unknown.
func (r *Request) holderOf(keyID string) Caller {
	if keyID != "" && keyID == r.Config.RootKey.ID {
		return Caller{Account: r.Settings.Account, keyID: keyID}
	}
	if user, _ := r.server.broker.Identities().Key(keyID); user != nil {
		return Caller{Account: user.Account, keyID: keyID, user: user}
	}
	holder, _ := r.findSession([]byte(keyID), r.sessionToken())
	return holder
}
