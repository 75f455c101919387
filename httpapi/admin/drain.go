package admin

import (
	"io"
	"net/http"
)

// Drained is the answer of POST /drain.
type Drained struct {
	Node string `json:"node"`
}

// postDrain stops the node, or says with 409 why the cluster needs it. The answer ends when
// the data folder is free for the next process. That is after the end of the HTTP server,
// so the connection is taken from it.
func (s *server) postDrain(w http.ResponseWriter, r *http.Request) {
	drained := Drained{Node: s.Node.Status().Node}
	if err := s.Node.TryDrain(r.Context()); err != nil {
		s.refuse(w, http.StatusConflict, err.Error())
		return
	}
	s.Logger.Info("drain requested", "client", r.RemoteAddr)
	conn, _, err := http.NewResponseController(w).Hijack()
	stopped := s.Stop()
	if err != nil {
		s.respond(w, drained)
		return
	}
	defer conn.Close() //nolint:errcheck // nobody is left to tell
	_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n")
	s.write(conn, drained)
	<-stopped
}
