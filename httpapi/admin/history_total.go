package admin

import "net/http"

// getTotalHistory responds with the history of all queues added up: those of ?account=, or all that the caller may see.
func (s *server) getTotalHistory(w http.ResponseWriter, r *http.Request) {
	account := r.FormValue("account")
	if user := callerOf(r).user; user != nil {
		account = user.Account
	}
	s.respondWithHistory(w, r, s.History.Total(account), nil)
}
