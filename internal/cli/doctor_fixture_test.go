package cli

import (
	"bytes"
	"log/slog"
	"net"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
)

// patient is a node with API and admin ports whose clock advances only when the test calls pass.
type patient struct {
	*served
	sns     *sns.Client
	node    *cluster.Node
	elapsed atomic.Int64
}

func newPatient(t *testing.T) *patient {
	t.Helper()
	p := &patient{served: &served{t: t, log: &lockedBuffer{}}}
	log := slog.New(slog.NewTextHandler(p.log, nil))
	friday := time.Date(2026, time.March, 6, 20, 0, 7, 0, time.UTC)
	elapsed := func() time.Duration { return time.Duration(p.elapsed.Load()) }
	var err error
	p.node, err = cluster.Start(t.Context(), cluster.Config{
		DataDir: t.TempDir(), Ephemeral: true, DiskReserve: 1, Memory: 1 << 40, Logger: log,
		Elapsed: elapsed, Now: func() time.Time { return friday.Add(elapsed()) },
	})
	p.must(err)
	t.Cleanup(func() { p.must(p.node.Close()) })

	api, err := httpapi.New(p.node, httpapi.Config{})
	p.must(err)
	port, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	go api.Serve(port)
	t.Cleanup(api.Abort)
	p.API = "http://" + port.Addr().String()
	adminPort := httptest.NewServer(admin.New(admin.Config{
		Node: p.node, Metrics: admin.NewMetrics(), Logger: log, MetricsQueues: 10, Access: admin.Access{TrustLoopback: true},
		APIURL: func(string) string { return p.API }, API: api,
	}))
	t.Cleanup(adminPort.Close)
	p.Admin = adminPort.URL

	key := credentials.NewStaticCredentialsProvider("any", "any", "")
	p.SQS = sqs.New(sqs.Options{Region: "us-east-1", BaseEndpoint: &p.API, Credentials: key})
	p.sns = sns.New(sns.Options{Region: "us-east-1", BaseEndpoint: &p.API, Credentials: key})
	p.await("readiness", func() bool { ready, _ := p.node.Ready(); return ready })
	return p
}

func (p *patient) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *patient) await(what string, holds func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(timeout); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("waited in vain for %s; log:\n%s", what, p.log)
		}
	}
}

func (p *patient) pass(d time.Duration) {
	p.elapsed.Add(int64(d))
	p.node.Now() // makes the node compare its two clocks now, rather than halfway through the next step
}

// doctor returns the output of "holdfast doctor queues".
func (p *patient) doctor() string {
	p.t.Helper()
	var stdout, stderr bytes.Buffer
	if Run(p.t.Context(), []string{"doctor", "queues", "--admin", p.Admin}, nil, &stdout, &stderr); stderr.Len() > 0 {
		p.t.Fatal(&stderr)
	}
	return stdout.String()
}

// prescription returns the command that doctor suggests for the first finding of the given kind.
func (p *patient) prescription(kind string) string {
	p.t.Helper()
	printed := p.doctor()
	match := regexp.MustCompile(`: ` + kind + `, since .*\n  .*\n(    .*)\n`).FindStringSubmatch(printed)
	if match == nil {
		p.t.Fatalf("want %s with a command in:\n%s", kind, printed)
	}
	return match[1]
}

// cure runs the command that doctor suggests for a finding, and checks that the finding disappears.
func (p *patient) cure(kind string) {
	p.t.Helper()
	line := p.prescription(kind)
	p.shell(line)
	if printed := p.doctor(); strings.Contains(printed, ": "+kind+", ") {
		p.t.Errorf("after %s:\n%s", line, printed)
	}
}

// shell uses a real shell to split line into holdfast commands, and then runs them in this process.
func (p *patient) shell(line string) (output string) {
	p.t.Helper()
	words, err := exec.CommandContext(p.t.Context(), "sh", "-c", `PATH=; holdfast() { printf '%s\t' "$@"; echo; }; `+line).CombinedOutput()
	if err != nil {
		p.t.Fatalf("%s: %v\n%s", line, err, words)
	}
	for args := range strings.Lines(string(words)) {
		if !strings.Contains(args, "\t--admin\t"+p.Admin+"\t") {
			p.t.Fatalf("got %s, want the node's admin port in each command", line)
		}
		output += command(p.t, 0, strings.Split(strings.TrimSuffix(args, "\t\n"), "\t")...)
	}
	return output
}

func (p *patient) contains(text string, parts ...string) {
	p.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			p.t.Errorf("want %q in:\n%s", part, text)
		}
	}
}
