package manual_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestClientsPage(t *testing.T) {
	p := open(t, "clients.md")
	aws, checkout := tool.Path(t, "aws"), tool.Checkout(t)

	useAWS(t, p)
	serve(p)
	p.StandIn("python", fmt.Sprintf("exec %q", filepath.Join(filepath.Dir(aws), "python"))) // the AWS CLI's Python has boto3
	testenv.Contains(t, p.Shell("python <<'END'\n"+sampleProgram(t, "clients.md", "python")+"END"), "world")

	p.Server("n1").Stop() // the environment gives the next node the same ports
	host, _, _ := strings.Cut(p.Address("127.0.0.1:4566"), ":")
	p.Replace("http://127.0.0.1:$", "http://"+host+":$")
	testenv.Contains(t, p.Run("--ephemeral"), "/test")
	p.Shell("test ! -e holdfast.port")

	// The sample module reuses this checkout's go.mod and go.sum, so that nothing is downloaded.
	const prepare = `ln -s "$1" holdfast; mkdir shop bin; ln -s "$2" bin/holdfast; PATH=$PWD/bin:$PATH
cd shop; cat > shop_test.go; cp ../holdfast/go.{mod,sum} .; go mod edit -module shop
go() { [[ $* == "mod tidy" ]] || command go "$@"; }
`
	user := exec.CommandContext(t.Context(), "bash", "-ec", prepare+p.Take("go test"), "bash", checkout, broker(t))
	user.Dir, user.Stdin = t.TempDir(), strings.NewReader(sampleProgram(t, "clients.md", "go"))
	user.Env = append(os.Environ(), "HOLDFAST_BIN=", "GOPROXY=off", "GOWORK=off")
	if output, err := user.CombinedOutput(); err != nil || !strings.Contains(string(output), "PASS") {
		t.Errorf("the user's test: %v\n%s", err, output)
	}

	p.Shell("echo 'queues: {hello: {}}' > resources.yaml\nholdfast serve --resources resources.yaml")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Run("_localstack"), strings.Split(submatch(t, `(?s)(\{"services".*?)\n`+"```", pageText(t, "clients.md")), "\n")...)
	p.Server("n1").Stop()

	p.Run("--cors-origin")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Run("curl"), "Access-Control-Allow-Origin: http://", "ListQueuesResponse")
	testenv.Contains(t, p.Shell("curl -sS http://127.0.0.1:4566 -H 'Origin: null' -d Action=ListQueues"), "AccessDenied")
}

// sampleProgram returns the page's first fenced code block in the given language.
func sampleProgram(t *testing.T, page, language string) string {
	t.Helper()
	return submatch(t, "(?s)```"+language+"\n(.*?)```", pageText(t, page))
}

func pageText(t *testing.T, page string) string {
	t.Helper()
	markdown, err := os.ReadFile(filepath.Join(tool.Checkout(t), "docs", page))
	testenv.Must(t, err)
	return string(markdown)
}
