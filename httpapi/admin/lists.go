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

// Pagination headers in the responses that list queues or topics.
const (
	HeaderTotal = "x-holdfast-total" // number of items across all pages
	HeaderNext  = "x-holdfast-next"  // ?after= value for the next page; absent on the last page
)

func setPageHeaders(w http.ResponseWriter, total int, next string) {
	w.Header().Set(HeaderTotal, strconv.Itoa(total))
	if next != "" {
		w.Header().Set(HeaderNext, next)
	}
}

// Lists implements adminapi.Port. It reports whether t may appear in the caller's lists. That needs no Allow on the
// resource itself, because an Allow on the account already grants listing.
func (s *server) Lists(r *http.Request, t adminapi.Target) bool {
	c := callerOf(r)
	if c.user == nil || !c.sees(t.Account) {
		return c.user == nil
	}
	resource, err := s.resource(t)
	if err != nil {
		return true // no policy can deny a resource of an undeclared type
	}
	v := s.decide(c.user, adminapi.ActionRead, resource, s.requestFacts(r, c))
	return v.Reason != policy.IdentityDeny && !v.OverLimit
}

// listFilter returns a filter for the queues or topics that the caller may list and the query parameters select.
func (s *server) listFilter(r *http.Request, of trouble.SubjectType) func(account, name string) bool {
	wanted, prefix, part := r.FormValue("account"), r.FormValue("prefix"), strings.ToLower(r.FormValue("match"))
	return func(account, name string) bool {
		return (wanted == "" || account == wanted) && strings.HasPrefix(name, prefix) && (part == "" || strings.Contains(strings.ToLower(name), part)) &&
			s.Lists(r, adminapi.Target{Type: of, Account: account, Name: name})
	}
}
