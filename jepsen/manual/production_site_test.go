package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

// site simulates the hosts of the production guide. Each host has a loopback address and its own root directory.
// Package managers, SSH and systemd are stubs; packaging/test/install tests the real package.
type site struct {
	*manual.Page
	t       *testing.T
	network string // loopback prefix that replaces the page's "10.0.0."
	start   string // the systemd unit's start command, with its arguments as written
}

var siteHosts = []string{"n1", "n2", "n3", "lb", "admin"} // 10.0.0.1 to 10.0.0.5

func newSite(t *testing.T, p *manual.Page) *site {
	t.Helper()
	first := p.Address("127.0.0.1:4566")
	s := &site{Page: p, t: t, network: first[:strings.LastIndex(first, ".")+1]}
	s.start = submatch(t, `ExecStart=/usr/bin/(.*)`, s.read(filepath.Join(tool.Checkout(t), "packaging/holdfast.service")))

	p.Replace("10.0.0.", s.network)
	for _, port := range []string{":443", ":4566", ":4567", ":4568", ":9090"} {
		p.Replace(port, s.port(port))
	}
	p.Replace("https://queues.example.com", "https://"+s.network+"4"+s.port(":443"))
	p.Replace("--host queues.example.com", "--host "+s.network+"4")
	p.Replace(":/etc/", ":/etc/")             // keep as written; scp resolves the remote path
	p.Replace("GET /health/", "GET /health/") // keep as written; this is not a file path
	p.Replace("user haproxy", fmt.Sprint("uid ", os.Getuid()))
	p.Replace("group haproxy", fmt.Sprint("gid ", os.Getgid()))
	p.Replace("15s", "1s")
	s.provideCommands()
	return s
}

// port returns the free port that replaces one of the page's ports on all hosts.
func (s *site) port(written string) string {
	address := s.Address("127.0.0.1" + written)
	return address[strings.LastIndex(address, ":"):]
}

func (s *site) root(host string) string {
	return s.Path(fmt.Sprint("hosts/", s.network, slices.Index(siteHosts, host)+1))
}

// on makes later commands run on a host.
func (s *site) on(host string) *site {
	for _, dir := range []string{"/etc/", "/var/lib/", "/var/log/holdfast", "/srv/", "/usr/"} {
		s.Replace(dir, s.root(host)+dir)
	}
	start := strings.Replace(s.start, "/etc/", s.root(host)+"/etc/", 1)
	s.Replace("systemctl enable --now holdfast", start)
	s.Replace("systemctl start holdfast", start)
	return s
}

func (s *site) provideCommands() {
	// ROOT is the root directory of the host that SSH connected to.
	hosts := fmt.Sprintf("hosts=%q; root=${ROOT:-%q}\n", s.Path("hosts"), s.root("admin"))
	s.StandIn("ssh", hosts+`export ROOT=$hosts/${1#root@}; shift; mkdir -p "$ROOT/root"; cd "$ROOT/root"; exec bash -c "$*"`)
	s.StandIn("scp", hosts+`target=${*: -1}; host=${target%%:*}; path=${target#*:}; root=$hosts/${host#root@}
mkdir -p "$root/root"; exec cp "${@:1:$#-1}" "$root${path:-/root}"`)
	s.StandIn("make", `test "$1" = packages; mkdir dist; touch dist/holdfast_1.2.3_amd64.deb`)
	s.StandIn("dpkg", hosts+fmt.Sprintf(`test -f "$2"; examples=$root/usr/share/doc/holdfast/examples
mkdir -p "$root/etc/holdfast" "$examples"; cp -r %q/packaging/prometheus "$examples"`, tool.Checkout(s.t)))
	s.StandIn("apt-get", hosts+`[[ $1 == update ]] || mkdir -p "$root/etc/$3"`)
	s.StandIn("chown", fmt.Sprintf(`for file in "${@:2}"; do test -e "$file"; echo "$1 $file"; done >> %q`, s.Path("owners")))
	s.StandIn("systemctl", `[[ $* =~ ^(daemon-reload|restart\ (haproxy|prometheus))$ ]]`) // the test starts both services
	for _, program := range []string{"haproxy", "prometheus", "promtool"} {
		s.StandIn(program, fmt.Sprintf(`exec %q "$@"`, tool.Path(s.t, program)))
	}
	s.UseAWS(tool.Path(s.t, "aws"))

	// Like systemd, pass none of the shell's variables to a node: only its configuration file counts.
	binary, err := filepath.Abs(broker(s.t))
	testenv.Must(s.t, err)
	s.StandIn("holdfast", fmt.Sprintf(`[[ $1 != serve ]] || exec env -i HOLDFAST_DISK_RESERVE=1MiB %[1]q "$@"
exec %[1]q "$@"`, binary))
}

// checkPermissions checks that the service user can read each file in a node's configuration, that no other user can
// read a secret, and that the unit can write to the backup and audit directories.
func (s *site) checkPermissions(node string) {
	config, owners := s.read(s.root(node)+"/etc/holdfast/holdfast.yaml"), s.read(s.Path("owners"))
	owned := func(path string) bool { return strings.Contains(owners, "holdfast "+path+"\n") }
	for _, match := range regexp.MustCompile(`(?m)^([\w-]+): (\S*/etc/\S+)$`).FindAllStringSubmatch(config, -1) {
		info, err := os.Stat(match[2])
		testenv.Must(s.t, err)
		secret, mode := strings.Contains(match[1], "key"), info.Mode().Perm()
		if secret && (mode != 0o600 || !owned(match[2])) || !secret && mode != 0o644 {
			s.t.Errorf("%s: %s has mode %v; owned by the service: %t", node, match[1], mode, owned(match[2]))
		}
	}
	writable := s.read(s.root(node) + "/etc/systemd/system/holdfast.service.d/paths.conf")
	for _, dir := range []string{submatch(s.t, `backup-dir: (.*)`, config), filepath.Dir(submatch(s.t, `audit-log: (.*)`, config))} {
		if !owned(dir) || !strings.Contains(writable, dir) {
			s.t.Errorf("%s: the service cannot write to %s", node, dir)
		}
	}
}

// startHAProxy runs HAProxy with the page's configuration and a typical open-file limit.
func (s *site) startHAProxy() *manual.Terminal {
	balancer := s.Background("prlimit --nofile=4096 haproxy -db -f /etc/haproxy/haproxy.cfg")
	awaitOutput(s.Page, "curl -sS -w '%{http_code}' --cacert tls/ca.pem https://queues.example.com/health/ready", "200")
	return balancer
}

func (s *site) startPrometheus() {
	s.Background("prometheus --config.file /etc/prometheus/prometheus.yml --storage.tsdb.path /var/lib/prometheus " +
		"--web.listen-address 10.0.0.5:9090")
}

func (s *site) awaitSeries(query string) {
	awaitOutput(s.Page, "sleep 0.2; curl -sS http://10.0.0.5:9090/api/v1/query --data-urlencode 'query="+query+"'", `"value"`)
}

func (s *site) read(path string) string {
	text, err := os.ReadFile(path)
	testenv.Must(s.t, err)
	return string(text)
}
