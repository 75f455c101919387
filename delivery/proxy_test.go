package delivery

import (
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"testing"
)

// proxyTo returns a proxy handler that requires the credentials u:secret and routes every host to plain or secure.
func proxyTo(plain, secure *server) http.HandlerFunc {
	forward := httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.Out.URL.Host = plain.address },
		Transport: plain.Client().Transport,
	}
	return func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Header.Get("Proxy-Authorization") != "Basic dTpzZWNyZXQ=":
			w.WriteHeader(http.StatusProxyAuthRequired)
		case r.Method == http.MethodConnect:
			tunnel(w, secure.address)
		default:
			forward.ServeHTTP(w, r)
		}
	}
}

func tunnel(w http.ResponseWriter, address string) {
	far, err := net.Dial("tcp", address)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer far.Close()
	near, _, _ := http.NewResponseController(w).Hijack()
	defer near.Close()
	io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
	go io.Copy(near, far)
	io.Copy(far, near)
}

func TestProxy(t *testing.T) {
	root := newCA(t)
	plain, secure := startServer(t, nil), startTLSServer(t, serving(root.issue(t)), nil)
	for scheme, proxy := range map[string]*server{
		"http":  startServer(t, proxyTo(plain, secure)),
		"https": startTLSServer(t, serving(root.issue(t)), proxyTo(plain, secure)),
	} {
		// A proxy on loopback is allowed even when endpoints on loopback are not.
		c, names := newResolvingClient(t, Rules{Proxy: scheme + "://u:secret@" + proxy.address, CA: root.pem()}, Site{})
		expect(t, c, notification("http://a:secret@hook.test/a|b?c"), delivered)
		equal(t, "target", proxy.take(t, 1)[0].RequestURI, "http://hook.test/a|b?c")
		plain.take(t, 1)
		expect(t, c, notification("https://hook.test/"), delivered)
		equal(t, "the proxy's credentials at the endpoint", secure.take(t, 1)[0].Header.Get("Proxy-Authorization"), "")
		expect(t, c, notification("https://other.test/"), Result{Retryable, TLSFailed, 0, "not other.test"})
		equal(t, "names looked up", names.asked.Load(), 0)

		configure(t, c, Rules{Proxy: proxy.URL, CA: root.pem()}, Site{})
		expect(t, c, notification("http://hook.test/"), Result{Retryable, Answered, 407, ""})
		expect(t, c, notification("https://hook.test/"), Result{Retryable, Unreachable, 0, "Proxy Authentication Required"})
	}
}

func TestAddressRuleBehindProxy(t *testing.T) {
	proxy, member := startServer(t, nil), startServer(t, nil)
	c, names := newResolvingClient(t, Rules{Proxy: proxy.URL}, Site{Ports: []string{member.address}})
	names.set("hook.test", "127.0.0.1")
	expect(t, c, notification(proxy.URL), refused(refusedLoopback))
	expect(t, c, notification("http://localhost:"+proxy.port), refused(refusedLoopback))
	expect(t, c, notification("http://127.1:"+proxy.port), refused(refusedAmbiguous))
	expect(t, c, notification("http://hook.test:"+member.port), refused(refusedMember))

	configure(t, c, Rules{Proxy: proxy.URL, Deny: "127.0.0.0/8"}, local)
	expect(t, c, notification("http://hook.test:"+proxy.port), refused(refusedDenied))
	proxy.take(t, 0)
	expect(t, c, notification("http://known-to-the-proxy.test/"), delivered)
}
