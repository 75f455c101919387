package manual_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

func TestConsumersPage(t *testing.T) {
	p := open(t, "consumers.md")
	useAWS(t, p)
	p.StandIn("python3", fmt.Sprintf(`exec %q "$@"`, tool.Path(t, "python3")))
	serve(p)
	testenv.Contains(t, p.Run("SQS_RECEIVE_COUNT"), "attempt 1: hello")

	saveProgram(t, p, "credit.py")
	testenv.Contains(t, p.Run("credit.py"), "credited p1", "skipped p1", "invalid payment")
	testenv.Contains(t, p.Shell("holdfast queue peek payments-dlq"), "p2")
	followMappingExample(t, p)
	followGoExample(t, p)

	parked := p.Run("queue parked")
	testenv.Contains(t, parked, "bob: order", "\nann ")
	if strings.Contains(parked, "next order") {
		t.Errorf("a message overtook the head of its group:\n%s", parked)
	}
	testenv.Contains(t, p.Run("queue unpark"), "billed ann: bad order\nbilled ann: next order\n", "\nann: bad order\n")
}

// saveProgram writes the code block that follows a file name in consumers.md to that file, substituting the test's
// addresses.
func saveProgram(t *testing.T, p *manual.Page, name string) {
	t.Helper()
	markdown, err := os.ReadFile(tool.Checkout(t) + "/docs/consumers.md")
	testenv.Must(t, err)
	host, port, err := net.SplitHostPort(p.Address("127.0.0.1:8080"))
	testenv.Must(t, err)
	local := strings.NewReplacer("127.0.0.1:4566", p.Address("127.0.0.1:4566"), `"127.0.0.1", 8080`, fmt.Sprintf("%q, %s", host, port))
	program := submatch(t, "(?s) as `"+name+"`.*?```\\w+\n(.*?)```", string(markdown))
	testenv.Must(t, os.WriteFile(p.Path(name), []byte(local.Replace(program)), 0o600))
}

func followMappingExample(t *testing.T, p *manual.Page) {
	t.Helper()
	saveProgram(t, p, "function.py")
	function := p.Start("function.py")
	defer function.Stop()
	testenv.Contains(t, p.Run("create-event-source-mapping"), "ReportBatchItemFailures", "credit", "payments")

	// The invalid payment p2 left no idempotency key behind. In a batch with a bad record, only that record stays
	// queued.
	p.Shell(`holdfast queue pause payments
holdfast queue send payments 'not JSON'
holdfast queue send payments '{"id": "p2", "account": "ann", "cents": 1}'
holdfast queue resume payments`)
	awaitOutput(p, `python3 -c 'import sqlite3; print(*sqlite3.connect("ledger.db").execute("SELECT * FROM credits ORDER BY cents"))'`,
		"('ann', 1) ('bob', 250) ('ann', 500)\n")
	p.Await("only the bad record to be left", func() bool {
		left := p.Shell("holdfast queue peek payments --state inflight")
		return strings.Contains(left, "not JSON") && !strings.Contains(left, "cents")
	})

	// On a FIFO queue, a bad record holds back the rest of its group, and no other group.
	p.Shell(`holdfast queue create ordered.fifo ContentBasedDeduplication=true
holdfast queue send ordered.fifo 'not JSON' --group cy
holdfast queue send ordered.fifo '{"id": "p4", "account": "cy", "cents": 2}' --group cy
holdfast queue send ordered.fifo '{"id": "p5", "account": "dee", "cents": 3}' --group dee
aws --endpoint-url http://127.0.0.1:4566 lambda create-event-source-mapping --function-name credit \
  --event-source-arn arn:aws:sqs:us-east-1:000000000000:ordered.fifo --function-response-types ReportBatchItemFailures`)
	p.Await("the other group to be deleted", func() bool { return !strings.Contains(p.Shell("holdfast queue peek ordered.fifo"), "p5") })
	testenv.Contains(t, p.Shell("holdfast queue peek ordered.fifo --state inflight"), "not JSON", "p4")
	if output := function.Output(); strings.Contains(output, "credited p4") {
		t.Errorf("a message overtook the head of its group:\n%s", output)
	}
}

func followGoExample(t *testing.T, p *manual.Page) {
	t.Helper()
	saveProgram(t, p, "main.go")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", p.Path("consumer"), p.Path("main.go"))
	build.Dir = tool.Checkout(t) // the checkout's go.mod has the dependencies
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build main.go: %v\n%s", err, output)
	}
	p.Run("queue create jobs")
	consumer := p.Background("./consumer")
	defer consumer.Stop()
	p.Await("the message", func() bool { return strings.Contains(consumer.Output(), "received hello") })
}
