package admin

import (
	"cmp"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/pure/arns"
)

// note adds a parameter to the request's audit event. Path parameters are added automatically.
func note(r *http.Request, name string, value any) { requestOf(r).parameters[name] = value }

// record writes the request's audit event, at most once, when the response begins. It audits every change, sensitive
// read and denial. For errors other than denials it records only the status, because their texts may quote the request.
func (v *request) record(status int) {
	if v.recorded {
		return
	}
	v.recorded = true
	r := v.httpRequest
	readOnly := r.Method == http.MethodGet || r.Method == http.MethodHead
	if v.server.Audit == nil || readOnly && !v.route.Rule.Sensitive && v.denial == nil {
		return
	}
	for segment := range strings.SplitSeq(v.route.Pattern, "/") {
		if name := strings.Trim(segment, "{}"); name != segment {
			v.parameters[name] = r.PathValue(name)
		}
	}
	settings := v.server.Node.Settings()
	event := &audit.Event{
		Time: v.server.now(), Source: Service, Name: v.route.Name, Region: settings.Region, RequestID: uuidText(wire.RandomUUID()),
		Account:  cmp.Or(r.PathValue("account"), arnTarget(r.PathValue("arn")).Account, settings.Account),
		ReadOnly: readOnly || v.route.Rule.Sensitive, Identity: v.caller.auditIdentity(settings.Partition, settings.Account),
		Address: v.server.clientAddress(r), UserAgent: r.UserAgent(), Request: v.parameters,
	}
	if status >= http.StatusBadRequest {
		event.ErrorCode = errorCode(status)
	}
	if v.denial != nil {
		event.ErrorMessage = v.denial.Error()
	}
	v.Header().Set("x-amzn-RequestId", event.RequestID)
	v.server.Audit.Record(event)
}

func errorCode(status int) string {
	if status == http.StatusForbidden {
		return "AccessDenied"
	}
	return strings.ReplaceAll(http.StatusText(status), " ", "")
}

func (c caller) auditIdentity(p arns.Partition, rootAccount string) audit.Identity {
	switch {
	case c.trusted:
		return audit.Identity{Type: audit.Operator}
	case c.token != nil:
		return audit.Identity{Type: audit.Operator, PrincipalID: c.token.ID}
	case c.root:
		return audit.Identity{Type: audit.Root, PrincipalID: rootAccount, ARN: p.Root(rootAccount), Account: rootAccount, KeyID: c.keyID}
	case c.session != nil:
		return c.session.AuditIdentity()
	case c.user != nil:
		return audit.Identity{
			Type: audit.IAMUser, PrincipalID: c.user.ID, ARN: c.user.ARN, Account: c.user.Account, KeyID: c.keyID, UserName: c.user.Name,
		}
	}
	return audit.Identity{Type: audit.Unknown, KeyID: c.keyID}
}
