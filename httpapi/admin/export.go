package admin

import (
	"net/http"
	"sync"

	"holdfast.internal/export"
	"holdfast.internal/raftfsm"
)

// getExport returns a handler that streams a point-in-time export of the state as JSON lines. Only one export runs at a
// time, because each holds its own copy of the state.
func (s *server) getExport() http.HandlerFunc {
	var running sync.Mutex
	return func(w http.ResponseWriter, r *http.Request) {
		if !running.TryLock() {
			s.refuse(w, http.StatusConflict, "another export is running on this node")
			return
		}
		defer running.Unlock()
		if r.FormValue("stale") != "true" {
			if err := s.Node.CatchUp(r.Context()); err != nil {
				s.refuse(w, http.StatusServiceUnavailable, "this node cannot confirm that its state is up to date: "+err.Error())
				return
			}
		}
		now := s.Node.Now()
		err := s.Node.ViewClone(func(v raftfsm.View) {
			w.Header().Set("Content-Type", "application/x-ndjson")
			if err := export.Write(w, v, now, nil); err != nil {
				s.Logger.Warn("export interrupted", "err", err) // the client notices that the end record is missing
			}
		})
		if err != nil {
			s.refuse(w, http.StatusInternalServerError, err.Error())
		}
	}
}
