package admin

import (
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/policy"
	"holdfast.internal/trouble"
)

// maxListed is the largest ?limit= of GET /queues and GET /topics.
const maxListed = 1000

// The headers of a page of queues or topics.
const (
	HeaderTotal = "x-holdfast-total" // how many are on all pages
	HeaderNext  = "x-holdfast-next"  // ?after= of the next page; absent on the last
)

func setPageHeaders(w http.ResponseWriter, total int, next string) {
	w.Header().Set(HeaderTotal, strconv.Itoa(total))
	if next != "" {
		w.Header().Set(HeaderNext, next)
	}
}

// Lists implements adminapi.Port. It needs no Allow on the resource, because one on the account grants lists.
func (s *server) Lists(r *http.Request, t adminapi.Target) bool {
	c := callerOf(r)
	if c.user == nil || !c.sees(t.Account) {
		return c.user == nil
	}
	resource, err := s.resource(t)
	if err != nil {
		return true // no policy can name it
	}
	v := s.decide(c.state, c.user, adminapi.ActionRead, resource, s.requestFacts(r))
	return v.Reason != policy.IdentityDeny && !v.OverLimit
}

// listFilter selects the queues or topics of ?account=, ?prefix= and ?match= that the caller may list.
func (s *server) listFilter(r *http.Request, of trouble.SubjectType) func(account, name string) bool {
	wanted, prefix, part := r.FormValue("account"), r.FormValue("prefix"), strings.ToLower(r.FormValue("match"))
	return func(account, name string) bool {
		return (wanted == "" || account == wanted) && strings.HasPrefix(name, prefix) && (part == "" || strings.Contains(strings.ToLower(name), part)) &&
			s.Lists(r, adminapi.Target{Type: of, Account: account, Name: name})
	}
}
