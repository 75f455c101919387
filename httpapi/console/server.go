package console

import (
	"log/slog"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
)

// Mode selects whether the console is disabled, read-only or fully enabled.
type Mode string

// The console modes.
const (
	Off      Mode = "off"
	ReadOnly Mode = "read"
	Full     Mode = "full"
)

// Config holds the arguments of New. All fields are required.
type Config struct {
	Port   *admin.Port
	Mode   Mode
	Node   string // name of this node
	Logger *slog.Logger
}

const prefix = "/console"

var securityHeaders = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
	"X-Content-Type-Options": "nosniff",
	"Referrer-Policy":        "same-origin",
	"Cache-Control":          "no-store",
}

type server struct {
	Config
	mux *http.ServeMux
}

// New returns the admin port's handler with the console added. Requests outside the console go to config.Port.
func New(config Config) http.Handler {
	if config.Mode == Off {
		return config.Port
	}
	s := &server{Config: config, mux: http.NewServeMux()}
	for _, p := range pages() {
		s.handle(p.pattern, signedIn(limited(p)))
	}
	s.handle("GET /static/{file}", staticFile)
	s.handle("GET /sign-in", signInPage)
	s.handle("POST /sign-in", signIn)
	s.handle("POST /sign-out", signOut)
	s.handle("/", signedIn(noSuchPage))
	return s
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch path := r.URL.EscapedPath(); {
	case strings.HasPrefix(path, prefix+"/"):
		for name, value := range securityHeaders {
			w.Header().Set(name, value)
		}
		if s.Port.Approach(r).Private { // on insecure origins, browsers ignore this header and log a warning
			w.Header().Set("Cross-Origin-Opener-Policy", "same-origin")
		}
		s.mux.ServeHTTP(w, r)
	case path == prefix, path == "/" && r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html"):
		w.Header().Set("Location", "."+prefix+"/")
		w.WriteHeader(http.StatusSeeOther)
	default:
		s.Port.ServeHTTP(w, r)
	}
}

func (s *server) handle(pattern string, serve func(*request) error) {
	s.mux.HandleFunc(strings.Replace(pattern, "/", prefix+"/", 1), func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			r.Body = http.NoBody // FormValue would parse a multipart body, whatever the method
		}
		v := &request{server: s, w: w, httpRequest: r}
		if err := serve(v); err != nil {
			v.fail(err)
		}
	})
}
