package admin

import (
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// MayCall predicts whether Do would allow an action such as "sqs:SetQueueAttributes" on a queue or topic. Like May, it
// considers only the user's own policies. An empty name means a resource whose name is not chosen yet; the action is
// assumed allowed, because a policy may allow it for some names.
//
// For a resource of any type, call May with POST /aws/{account}?action=ACTION&type=TYPE&name=NAME.
func (s *Session) MayCall(action, account, name string) error {
	service, _, _ := strings.Cut(action, ":")
	query := url.Values{"action": {action}, "type": {string(serviceTarget(service, account, name).Type)}, "name": {name}}
	return s.May(http.MethodPost, "/aws/"+url.PathEscape(account)+"?"+query.Encode())
}

// admitCall authorizes the AWS action, if any, that the query of a dry run names.
func (s *Session) admitCall(r *http.Request) error {
	query := r.URL.Query()
	if !query.Has("action") || s.caller.user == nil {
		return nil
	}
	on := adminapi.Target{Type: trouble.SubjectType(query.Get("type")), Account: r.PathValue("account"), Name: query.Get("name")}
	return s.port.server.permitCall(r, s.caller, query.Get("action"), on)
}

// permitCall implements MayCall for a caller that is an IAM user.
func (s *server) permitCall(r *http.Request, c caller, action string, on adminapi.Target) error {
	if s.Node.Settings().Access != raftfsm.PoliciesEnforce {
		return s.permitUser(r, c, adminapi.Account(on.Account), adminapi.ActionAdmin)
	}
	if on.Name == "" {
		return nil
	}
	return s.permitUser(r, c, on, action)
}
