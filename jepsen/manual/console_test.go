package manual_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestConsolePage(t *testing.T) {
	p := open(t, "console.md")
	serve(p)
	address := submatch(t, `(http://\S+/console/)`, p.Run("holdfast console"))
	testenv.Contains(t, p.Shell("curl -fsS "+address), "Console sign-in disabled")

	p.Server("n1").Stop()
	p.Run("--console read")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell("curl -fsS "+address), "Read-only")

	p.Replace("https://ops.example.com", strings.TrimSuffix(address, "/console/"))
	p.Run("console-url")
	testenv.Contains(t, p.Shell("holdfast status"), "/mq/console/")
}
