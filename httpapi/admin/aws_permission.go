package admin

import (
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
)

// MayCall predicts whether Do would allow an action such as "sqs:SetQueueAttributes", so that the console can disable a
// button. Like May, it considers only the user's own policies. An empty name means a queue or topic whose name is not
// chosen yet; the action is assumed allowed, because a policy may allow it for some names.
func (s *Session) MayCall(action, account, name string) error {
	if err := s.May(http.MethodPost, "/aws/"+url.PathEscape(account)); err != nil || s.caller.user == nil {
		return err
	}
	return s.port.server.permitCall(s.httpRequest, s.caller, action, account, name)
}

// permitCall implements MayCall for a caller that is an IAM user.
func (s *server) permitCall(r *http.Request, c caller, action, account, name string) error {
	if s.Node.Settings().Access != raftfsm.PoliciesEnforce {
		return s.permitUser(r, c, adminapi.Account(account), adminapi.ActionAdmin)
	}
	if name == "" {
		return nil
	}
	service, _, _ := strings.Cut(action, ":")
	return s.permitUser(r, c, serviceTarget(service, account, name), action)
}
