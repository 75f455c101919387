package conformance

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

var long = flag.Bool("long", testenv.Long(), "also play the cases that take a minute")

// setting selects the broker configuration for a test case. Most cases use the defaults.
type setting int

const (
	defaults  setting = iota // default flags, or the broker at HOLDFAST_ENDPOINT
	strict                   // delay before a deleted name is reusable, low in-flight limit, trusted proxy
	public                   // queue URLs have a public host
	quick                    // the deduplication window is three seconds
	functions                // the Lambda function f is served by sink
)

const publicURL = "https://queues.example.com"

var settingFlags = map[setting][]string{
	defaults: {"--region", "eu-west-1"},
	strict:   {"--delete-wait", "60s", "--inflight-limit", "5", "--trusted-proxy", "127.0.0.0/8"},
	public:   {"--public-url", publicURL},
	quick:    {"--test-mode", "--test-dedup-window", "3s"},
}

// brokers holds one broker per setting, started when the first case needs it. A startup error is also returned to all
// later cases.
var brokers = struct {
	sync.Mutex
	scratch string
	build   func() (string, error)
	started map[setting]started
}{started: map[setting]started{}}

type started struct {
	node *fault.Node
	err  error
}

func TestMain(m *testing.M) {
	flag.Parse()
	if f := flag.Lookup("test.parallel"); f.Value.String() == f.DefValue {
		// The slow cases mostly sleep, so many can run in parallel.
		_ = f.Value.Set("48")
	}
	os.Exit(run(m))
}

func run(m *testing.M) int {
	scratch, err := os.MkdirTemp("", "conformance")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	sink = httptest.NewServer(http.HandlerFunc(serveHooks))
	defer sink.Close()
	settingFlags[functions] = []string{"--region", "eu-west-1", "--lambda", "f=" + sink.URL + functionPath}
	brokers.scratch = scratch
	brokers.build = sync.OnceValues(func() (string, error) { return testenv.Broker(scratch) })
	code := m.Run()
	for s, b := range brokers.started {
		if b.err != nil {
			continue
		}
		if err := stop(b.node); err != nil {
			fmt.Fprintf(os.Stderr, "broker %v: %v\n", settingFlags[s], err)
			code = 1
		}
		if code != 0 {
			fmt.Fprintf(os.Stderr, "broker %v wrote:\n%s\n", settingFlags[s], b.node.Output())
		}
	}
	return code
}

func stop(b *fault.Node) error {
	if !b.Running() {
		return fmt.Errorf("it ended during the tests")
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // TestGracefulStop checks the real shutdown time
	defer cancel()
	code, err := b.Stop(ctx)
	if err == nil && code != 0 {
		err = fmt.Errorf("exit code %d", code)
	}
	return err
}

// endpoint returns the base URL of a broker with the given setting.
func endpoint(t *testing.T, s setting) string {
	t.Helper()
	if url := os.Getenv("HOLDFAST_ENDPOINT"); url != "" {
		if s != defaults {
			t.Skip("needs a broker with other flags than that of HOLDFAST_ENDPOINT")
		}
		return strings.TrimRight(url, "/")
	}
	brokers.Lock()
	defer brokers.Unlock()
	b, ok := brokers.started[s]
	if !ok {
		b.node, b.err = startBroker(s)
		brokers.started[s] = b
	}
	if b.err != nil {
		t.Fatal(b.err)
	}
	return b.node.Endpoint()
}

func startBroker(s setting) (*fault.Node, error) {
	binary, err := brokers.build()
	if err != nil {
		return nil, err
	}
	return fault.Start(context.Background(), fault.Options{
		Binary:  binary,
		DataDir: filepath.Join(brokers.scratch, fmt.Sprint("data-", s)),
		// All cases send their first requests at once, and the machine may be slow.
		Flags: append([]string{"--request-timeout", "1m", "--sns-http-timeout", "1m"}, settingFlags[s]...),
	})
}
