package manual_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
	"holdfast.internal/sigv4"
)

// region is one of the clusters of the regions page.
type region struct {
	name, publicURL string
	prefix          string // of its node names
	peerCA          string // directory of its peer certificates
	firstHost       int    // last byte of its first node's address

	root  sigv4.Credentials
	nodes []*manual.Server
}

// regions runs the clusters of the regions page behind HAProxy with the page's configuration.
type regions struct {
	main, bulk *region
	balancer   string // address that stands in for all of the page's host names
	tls        *tls.Config
}

func startRegions(t testing.TB, p *manual.Page) *regions {
	t.Helper()
	r := &regions{
		main:     &region{name: "us-east-1", publicURL: "https://queues.example.com", prefix: "n", peerCA: "peer", firstHost: 1},
		bulk:     &region{name: "dc1-bulk-1", publicURL: "https://bulk.queues.example.com", prefix: "b", peerCA: "bulk-peer", firstHost: 11},
		balancer: p.Address("10.0.0.4:443"),
		tls:      &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "queues.example.com"},
	}
	balancerHost, _, _ := strings.Cut(r.balancer, ":")
	p.Replace("source 10.0.0.4", "source "+balancerHost)
	p.Replace("10.0.0.4/32", balancerHost+"/32")
	for _, text := range []string{"GET /health/", "/" + r.bulk.name + "/", r.main.publicURL, r.bulk.publicURL} {
		p.Replace(text, text) // not paths, and not addresses that the test connects to
	}
	p.Replace("user haproxy", fmt.Sprint("uid ", os.Getuid()))
	p.Replace("group haproxy", fmt.Sprint("gid ", os.Getgid()))
	p.StandIn("systemctl", `[[ $* == "restart haproxy" ]]`)
	p.StandIn("haproxy", fmt.Sprintf(`exec %q "$@"`, tool.Path(t, "haproxy")))

	// What the production guide leaves behind.
	p.Shell(`mkdir ~/holdfast-setup; cd ~/holdfast-setup
for dir in peer tls; do
  holdfast cert ca --dir $dir
  for i in 1 2 3; do holdfast cert node n$i --dir $dir; done
done
holdfast cert node lb --dir tls --host queues.example.com`)
	p.Run("bulk-peer")
	p.Shell("mkdir -p /etc/haproxy; cp tls/ca.pem /etc/haproxy; cat tls/lb.pem tls/lb-key.pem > /etc/haproxy/lb-bundle.pem")
	r.tls.RootCAs.AppendCertsFromPEM([]byte(p.Shell("cat tls/ca.pem")))
	r.main.start(p)
	r.bulk.start(p)

	p.Run("haproxy.cfg")
	p.Background("prlimit --nofile=4096 haproxy -db -f /etc/haproxy/haproxy.cfg")
	p.Await("HAProxy", func() bool {
		response, err := r.client().Get(r.main.publicURL + "/health/ready")
		return err == nil && response.Body.Close() == nil
	})
	return r
}

// start starts three nodes with a root key of their own, and waits until they are ready.
func (r *region) start(p *manual.Page) {
	r.root.ID = strings.TrimSpace(p.Shell("holdfast key generate --secret-file " + r.name + ".secret"))
	r.root.Secret = strings.TrimSpace(p.Shell("cat " + r.name + ".secret"))
	var members []string
	for i := range 3 {
		members = append(members, fmt.Sprintf("%s%d=10.0.0.%d:4568", r.prefix, i+1, r.firstHost+i))
	}
	for i := range members {
		name := fmt.Sprint(r.prefix, i+1)
		p.Shell(fmt.Sprintf(`holdfast serve --node %[1]s --data %[1]s --listen 10.0.0.%[2]d:4566 --admin 10.0.0.%[2]d:4567 --cluster %[3]s \
  --peer-ca %[7]s/ca.pem --peer-cert %[7]s/%[1]s.pem --peer-key %[7]s/%[1]s-key.pem --tls-cert tls/%[1]s.pem --tls-key tls/%[1]s-key.pem \
  --region %[4]s --public-url %[5]s --trusted-proxy 10.0.0.4/32 --root-access-key %[6]s --root-secret-key-file %[4]s.secret`,
			name, r.firstHost+i, strings.Join(members, ","), r.name, r.publicURL, r.root.ID, r.peerCA))
		r.nodes = append(r.nodes, p.Server(name))
	}
	for _, n := range r.nodes {
		n.AwaitReady()
	}
}

func (r *region) sign(request *http.Request, body []byte, service string) {
	sigv4.Sign(request, body, r.root, r.name, service, time.Now())
}

// client returns a client that connects to HAProxy, whatever the host of a URL is.
func (r *regions) client() *http.Client {
	return &http.Client{Timeout: time.Minute, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: r.tls.RootCAs},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, r.balancer)
		},
	}}
}
