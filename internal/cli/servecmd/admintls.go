package servecmd

import (
	"errors"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"

	"holdfast.internal/internal/httpapi/servercert"
)

// adminTLS is the TLS setup of the admin port. The zero value means plain HTTP.
type adminTLS struct {
	certificate *servercert.Certificate
	files       *fileWatch
	names       []string // host names that clients may use for this node, in order of preference
}

func (f *serveFlags) loadAdminTLS() (t adminTLS, err error) {
	if f.AdminTLSCert == "" {
		return t, nil
	}
	for _, address := range slices.Concat([]string{f.Admin}, f.AdminHost) {
		t.names = append(t.names, (&url.URL{Host: address}).Hostname())
	}
	t.names = append(t.names, f.Node, "localhost")
	t.files = watchFiles(f.AdminTLSCert, f.AdminTLSKey)
	t.certificate, err = servercert.Load(f.AdminTLSCert, f.AdminTLSKey)
	return t, err
}

func (t adminTLS) enabled() bool { return t.certificate != nil }

func (t adminTLS) scheme() string {
	if t.enabled() {
		return "https"
	}
	return "http"
}

// url returns the URL of the admin port at address. With TLS, it prefers a host name that the certificate covers.
func (t adminTLS) url(address net.Addr) string {
	direct := portURL(t.scheme(), address)
	u, err := url.Parse(direct)
	if err != nil || !t.enabled() || t.certificate.Covers(u.Hostname()) {
		return direct
	}
	if i := slices.IndexFunc(t.names, t.certificate.Covers); i >= 0 {
		u.Host = net.JoinHostPort(t.names[i], u.Port())
	}
	return u.String()
}

// advertised returns the admin address that is announced to other members. For plain HTTP it has no scheme, which is
// the form that older members understand.
func (t adminTLS) advertised(address net.Addr) string {
	if !t.enabled() {
		return address.String()
	}
	if at, ok := address.(*net.TCPAddr); ok && at.IP.IsUnspecified() {
		return "https://" + address.String() // other members replace the wildcard host with that of this node's peer address
	}
	return t.url(address)
}

// listener wraps inner with TLS. The result must be the outermost listener, so that http.Server applies its deadlines
// to each handshake and the connection limits of inner also cover handshakes.
func (t adminTLS) listener(inner net.Listener) net.Listener {
	if !t.enabled() {
		return inner
	}
	return t.certificate.Listener(tlsOnlyListener{inner})
}

// tlsOnlyListener responds to plain HTTP requests with an error in the admin port's JSON format. The built-in response
// of net/http does not cover DELETE and PATCH, and is often lost to a connection reset.
type tlsOnlyListener struct{ net.Listener }

// Accept implements net.Listener.
func (l tlsOnlyListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &tlsOnlyConn{Conn: conn}, nil
}

type tlsOnlyConn struct {
	net.Conn
	checked bool
}

var errPlainHTTP = errors.New("this admin port requires TLS: use an https:// address")

// Read implements net.Conn.
func (c *tlsOnlyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.checked || n == 0 {
		return n, err
	}
	c.checked = true
	if p[0] < 'A' || p[0] > 'Z' { // an HTTP method begins with a letter, and no TLS record does
		return n, err
	}
	body := `{"error":"` + errPlainHTTP.Error() + `"}` + "\n"
	_, _ = io.WriteString(c.Conn, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: application/json\r\n"+
		"Content-Length: "+strconv.Itoa(len(body))+"\r\n\r\n"+body)
	// Closing with unread data would reset the connection. The handshake's deadline bounds the wait.
	const maxDiscarded = 1 << 20
	_, _ = io.CopyN(io.Discard, c.Conn, maxDiscarded)
	return 0, errPlainHTTP
}
