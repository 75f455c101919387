package manual_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/packaging/tool"
)

func TestClientsPage(t *testing.T) {
	p := open(t, "clients.md")
	aws, checkout := tool.Path(t, "aws"), tool.Checkout(t)
	markdown, err := os.ReadFile(filepath.Join(checkout, "docs", "clients.md"))
	must(t, err)
	program := func(language string) string {
		_, rest, _ := strings.Cut(string(markdown), "```"+language+"\n")
		source, _, _ := strings.Cut(rest, "```")
		return source
	}

	p.UseAWS(aws)
	p.Run("holdfast serve")
	contains(t, p.Run("create-queue"), "/hello")
	p.StandIn("python", fmt.Sprintf("exec %q", filepath.Join(filepath.Dir(aws), "python"))) // which has boto3
	contains(t, p.Shell("python <<'END'\n"+program("python")+"END"), "world")

	p.Server("n1").Stop() // the environment gives the next one the same ports
	host, _, _ := strings.Cut(p.Address("127.0.0.1:4566"), ":")
	p.Replace("http://127.0.0.1:$", "http://"+host+":$")
	contains(t, p.Run("--ephemeral"), "/test")
	p.Shell("test ! -e holdfast.port")

	// The user's module has the checkout's requirements already, so that nothing is downloaded.
	const prepare = `ln -s "$1" holdfast; mkdir shop bin; ln -s "$2" bin/holdfast; PATH=$PWD/bin:$PATH
cd shop; cat > shop_test.go; cp ../holdfast/go.{mod,sum} .; go mod edit -module shop
go() { [[ $* == "mod tidy" ]] || command go "$@"; }
`
	user := exec.CommandContext(t.Context(), "bash", "-ec", prepare+p.Take("go test"), "bash", checkout, broker(t))
	user.Dir, user.Stdin = t.TempDir(), strings.NewReader(program("go"))
	user.Env = append(os.Environ(), "HOLDFAST_BIN=", "GOPROXY=off", "GOWORK=off")
	if output, err := user.CombinedOutput(); err != nil || !strings.Contains(string(output), "PASS") {
		t.Errorf("the user's test: %v\n%s", err, output)
	}
}
