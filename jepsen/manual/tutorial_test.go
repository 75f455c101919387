package manual_test

import (
	"os"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestTutorialPage(t *testing.T) {
	p := open(t, "tutorial.md")
	p.UseAWS(tool.Path(t, "aws"))
	linkMakefile(t, p)
	testenv.Must(t, os.MkdirAll(p.Path("bin"), 0o700))
	testenv.Must(t, os.Symlink(broker(t), p.Path("bin/holdfast")))
	p.Shell("GO=true") // the binary is already built

	p.Run("make build")
	testenv.Contains(t, p.Shell("command -v holdfast"), p.Path("bin/holdfast"))
	p.Run("holdfast serve")
	p.Server("n1").AwaitReady()
	p.Run("AWS_ACCESS_KEY_ID")
	testenv.Contains(t, p.Run("send-message"), sampleProgram(t, "tutorial.md", "text"))

	testenv.Contains(t, p.RunExit("--dead-letter-queue", 1), "bob")
	testenv.Contains(t, p.Shell("holdfast queue peek signups-dlq"), "bob")
	testenv.Contains(t, p.Run("queue redrive"), "1 of 1 moved", "bob\nReceived and deleted 1 message.")

	p.Run("topic publish")
	for _, queue := range []string{"signups", "newsletter"} {
		testenv.Contains(t, p.Shell("holdfast queue show "+queue), "1 visible")
	}
	testenv.Contains(t, p.Shell("curl -fsSL http://127.0.0.1:4567/ -H 'Accept: text/html'"), "Queues")
	testenv.Contains(t, p.Shell("curl -fsSL http://127.0.0.1:4567/console/queues/000000000000/newsletter"), "carol")

	p.Server("n1").Stop()
	p.Server("n1").Start()
	awaitOutput(p, "holdfast queue peek newsletter", "carol")
}
