package servecmd

import (
	"log/slog"
	"net/http"

	"holdfast.internal/httpapi/admin"
	webconsole "holdfast.internal/httpapi/console"
	"holdfast.internal/internal/httpapi/adminhttp"
)

// newAdminServer returns the HTTP server of the admin port and the console.
func (b *broker) newAdminServer(f *serveFlags, port *admin.Port) *http.Server {
	handler := webconsole.New(webconsole.Config{Port: port, Mode: webconsole.Mode(f.Console), Node: f.Node, Logger: b.log})
	server := adminhttp.NewServer(handler, MaxAdminConnections())
	server.ErrorLog = slog.NewLogLogger(b.log.Handler(), slog.LevelDebug)
	b.buffers.add(server.BufferedBytes)
	return &server.Server
}

// MaxAdminConnections returns the admin port's connection limit. It is low so that most of the file descriptors not
// given to the API port remain for the Raft log and peer connections.
func MaxAdminConnections() int { return min(256, maxConnections()/8) }

// serveAdmin serves the admin port until it is closed.
func (b *broker) serveAdmin() error { return b.admin.Serve(b.adminTLS.listener(b.adminPort)) }
