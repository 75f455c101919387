package manual_test

import (
	"fmt"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestReadme(t *testing.T) {
	p := open(t, "../README.md")
	p.UseAWS(tool.Path(t, "aws"))
	checkOut(t, p)

	node := p.Start("make run")
	awaitOutput(p, "holdfast status", "n1")
	testenv.Contains(t, p.Run("queue receive"), "my first message")
	testenv.Contains(t, p.Run("send-message"), `"Body": "world"`)
	node.Stop()
	p.Shell("test -d holdfast-data")

	p.Shell(fmt.Sprintf("ARGS='-listen 127.0.0.1:4566 -admin 127.0.0.1:4567 -base %d'", freeTrialBase(t)))
	trial := p.Start("make cluster")
	defer trial.Stop()
	awaitOutput(p, "curl -fsS http://127.0.0.1:4566 -d Action=CreateQueue -d QueueName=hello", "/000000000000/hello")

	p.Shell("ARGS= MAKEFLAGS=--dry-run") // dry run, because `make test` includes this test
	testenv.Contains(t, p.Run("make test"), " test -json ", " ./...")
}
