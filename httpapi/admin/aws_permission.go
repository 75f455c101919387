package admin

import (
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/raftfsm"
)

// MayCall predicts whether Do would allow an action such as "sqs:SetQueueAttributes", so that the console can
// disable a button. Like May, it considers only the user's own policies. An empty name stands for a queue or topic
// that is not named yet, which policies on names may allow.
func (s *Session) MayCall(action, account, name string) error {
	if err := s.May(http.MethodPost, "/aws/"+url.PathEscape(account)); err != nil || s.caller.user == nil {
		return err
	}
	port := s.port.server
	if port.Node.Settings().Access != raftfsm.PoliciesEnforce {
		return port.permitUser(s.request, s.caller, target{account: account}, actionAdmin)
	}
	if name == "" {
		return nil
	}
	service, _, _ := strings.Cut(action, ":")
	return port.permitUser(s.request, s.caller, target{service, account, name}, action)
}
