package manual_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

// serve starts a node on the default ports and creates the given queues.
func serve(p *manual.Page, queues ...string) {
	p.Shell("holdfast serve")
	p.Server("n1").AwaitReady()
	for _, name := range queues {
		if strings.HasSuffix(name, ".fifo") {
			name += "&Attribute.1.Name=FifoQueue&Attribute.1.Value=true"
		}
		call(p, "CreateQueue&QueueName="+name)
	}
}

// call sends a Query protocol request, which must succeed. It is much faster than the AWS CLI.
func call(p *manual.Page, form string) string {
	return p.Shell("curl -sS --fail-with-body --aws-sigv4 aws:amz:us-east-1:sqs --user any:any http://127.0.0.1:4566 -d 'Action=" + form + "'")
}

// useAWS gives the page the AWS CLI, with the credentials of the tutorial.
func useAWS(t *testing.T, p *manual.Page) {
	t.Helper()
	p.UseAWS(tool.Path(t, "aws"))
	p.Shell("export AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any AWS_DEFAULT_REGION=us-east-1")
}

// awaitOutput repeats a command until it succeeds and its output contains text.
func awaitOutput(p *manual.Page, command, text string) {
	p.Await(text+" from "+command, func() bool {
		output, code := p.Try(command)
		return code == 0 && strings.Contains(output, text)
	})
}

// submatch returns the first capture group of pattern in text.
func submatch(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("want %s in:\n%s", pattern, text)
	}
	return match[1]
}

// checkOut gives the page the real Makefile and prebuilt binaries. It returns the path of the broker binary.
func checkOut(t *testing.T, p *manual.Page) (program string) {
	t.Helper()
	if said, err := exec.Command("go", "build", "-buildvcs=false", "-o", p.Path("bin/holdfast-trial"), "../trial").CombinedOutput(); err != nil {
		t.Fatalf("build the trial: %v\n%s", err, said)
	}
	program = p.Path("bin/holdfast")
	install(t, program, "")
	linkMakefile(t, p)
	p.Shell("GO=true")
	return program
}

func linkMakefile(t *testing.T, p *manual.Page) {
	t.Helper()
	testenv.Must(t, os.MkdirAll(p.Path("jepsen"), 0o700))
	for _, name := range []string{"Makefile", "jepsen/harness.mk", "jepsen/bench.mk"} {
		testenv.Must(t, os.Symlink(filepath.Join(tool.Checkout(t), name), p.Path(name)))
	}
}

// checkGoTest stubs out `go test` commands that would take minutes or change the checkout. The stub only checks that
// the package has the named test or benchmark and the flags.
func checkGoTest(t *testing.T, p *manual.Page) {
	t.Helper()
	p.StandIn("go", fmt.Sprintf(`test "$1" = test
cd %q/"$2"
for word; do
  case $word in
  -run | -bench | -v | -timeout) ;;
  Test* | Benchmark*) grep "^func $word(" *_test.go ;;
  -*) grep "flag\..*(\"${word#-}\"" *_test.go ;;
  esac
done`, tool.Checkout(t)))
}
