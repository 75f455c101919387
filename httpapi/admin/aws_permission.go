package admin

import (
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// MayCall predicts whether Do would allow an action such as "sqs:SetQueueAttributes", so that the console can disable a
// button. Like May, it considers only the user's own policies. An empty name means a resource whose name is not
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
	return s.permitUser(r, c, callTarget(action, account, name), action)
}

// callTarget returns the resource on which an action is authorized. The name of a rule is BUS/RULE, and that of a
// schedule GROUP/SCHEDULE.
func callTarget(action, account, name string) adminapi.Target {
	service, _, _ := strings.Cut(action, ":")
	t, nested := serviceTarget(service, account, name), strings.Contains(name, "/")
	switch {
	case service == "cloudwatch":
		t.Type = "alarm"
	case service == "events" && nested:
		t.Type = trouble.RuleSubject
	case service == "events":
		t.Type = trouble.BusSubject
	case service == "scheduler" && nested:
		t.Type = trouble.ScheduleSubject
	case service == "scheduler":
		t.Type = trouble.ScheduleGroupSubject
	}
	return t
}
