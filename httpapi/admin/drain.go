package admin

import (
	"io"
	"net/http"
)

// Drained is the response to POST /drain.
type Drained struct {
	Node string `json:"node"`
}

// postDrain stops the node, or responds with 409 and the reason why the cluster needs the node. The response ends only
// when the data directory is free for the next process. The HTTP server has shut down by then, so the handler hijacks
// the connection.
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
	defer conn.Close() //nolint:errcheck // the response is over, so an error cannot be reported
	_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n")
	s.write(conn, drained)
	<-stopped
}
