package admin

import (
	"context"
	"net/http"
)

// whenCurrent makes a request with ?current=true wait until this node has applied every acknowledged change.
func (s *server) whenCurrent(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("current") == "true" {
			ctx, cancel := context.WithTimeout(r.Context(), leaderTimeout)
			defer cancel()
			if _, err := s.Node.CurrentIdentities(ctx); err != nil { // used as a read barrier for the whole state
				s.refuse(w, http.StatusServiceUnavailable, "this node cannot catch up with the leader: "+err.Error())
				return
			}
		}
		next(w, r)
	}
}
