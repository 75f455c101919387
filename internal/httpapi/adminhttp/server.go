package adminhttp

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/internal/httpapi/budget"
)

const (
	maxHeaderBytes  = 16 << 10
	maxHeaderFields = 100 // each field takes about 100 bytes of memory, however short it is

	headerTimeout   = 10 * time.Second
	requestTimeout  = time.Minute     // time for the client to send the headers and body
	responseTimeout = time.Minute     // time for the client to receive a buffered response
	streamTimeout   = 5 * time.Minute // deadline for each write to a stream
	idleTimeout     = 2 * time.Minute

	// maxWait is how long a request waits for a concurrency slot or for memory. The CLI waits twice as long.
	maxWait = 5 * time.Second

	// scrapeWait replaces maxWait for metrics scrapes. With many queues, earlier scrapes can take several seconds.
	scrapeWait = 30 * time.Second

	// smallSize is the size up to which a body or response is not charged to a budget, so that it
	// never waits for memory. The connection limit bounds their total.
	smallSize = 64 << 10

	// maxBody is the largest body that any route accepts. Routes enforce their own limits.
	maxBody    = 8 << 20
	bodyBudget = 8 << 20
)

// Server is an http.Server with limits. The caller may set its ErrorLog and TLSConfig, and must
// serve only HTTP/1, because the limits assume one request per connection at a time.
type Server struct {
	http.Server
	connections connections
	bodies      *budget.Budget
	pools       [len(classLimits)]pool
}

// NewServer returns a server that keeps at most maxConnections open.
func NewServer(handler http.Handler, maxConnections int) *Server {
	s := &Server{connections: connections{limit: maxConnections}, bodies: budget.New(bodyBudget)}
	for class, limits := range classLimits {
		s.pools[class] = newPool(limits)
	}
	s.Server = http.Server{
		Handler:           s.limit(handler),
		MaxHeaderBytes:    maxHeaderBytes,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       requestTimeout,
		WriteTimeout:      responseTimeout, // covers net/http's own responses; response.send resets the deadline
		IdleTimeout:       idleTimeout,
		ConnContext:       s.connections.add,
		ConnState:         s.connections.stateChanged,
	}
	return s
}

// BufferedBytes returns the size of the large bodies and responses in memory.
func (s *Server) BufferedBytes() int {
	total := s.bodies.Used()
	for i := range s.pools {
		total += s.pools[i].responses.Used()
	}
	return total
}

func (s *Server) limit(handler http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if len(r.Header) > maxHeaderFields {
			w.Header().Set("Connection", "close")
			http.Error(w, fmt.Sprintf("the request has more than %d header fields", maxHeaderFields), http.StatusRequestHeaderFieldsTooLarge)
			_ = http.NewResponseController(w).SetReadDeadline(after(0)) // otherwise net/http would wait for the body
			return
		}
		conn := r.Context().Value(connectionKey{}).(*connection)
		response := &response{ctx: r.Context(), client: w, control: http.NewResponseController(w), conn: conn, server: s}
		defer response.release()
		r = r.WithContext(context.WithValue(r.Context(), responseKey{}, response))
		body := &body{
			ReadCloser: http.MaxBytesReader(w, r.Body, maxBody),
			ctx:        r.Context(), control: response.control, conn: conn, lease: s.bodies.Lease(),
		}
		defer body.lease.Release()
		r.Body = body

		handler.ServeHTTP(response, r)
		body.lease.Release()
		conn.waitForClient()
		response.send(r)
	}
}

// after returns the socket deadline that is d from now.
func after(d time.Duration) time.Time {
	return time.Now().Add(d) //nolint:forbidigo // sockets use the system clock
}
