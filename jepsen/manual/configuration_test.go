package manual_test

import (
	"os"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestConfigurationPage(t *testing.T) {
	p := open(t, "configuration.md")
	page, err := os.ReadFile("../../docs/configuration.md")
	testenv.Must(t, err)
	testenv.Must(t, os.WriteFile(p.Path("holdfast.yaml"), []byte(submatch(t, "```yaml\n([^`]+)", string(page))), 0o600))
	testenv.Contains(t, p.Run("--print-config"), `"purge-wait":"30s"`)
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell("holdfast settings get purge-wait"), "30s")

	const public = "https://queues.example.com"
	p.Replace(public, public) // keep the URL as written; it is never contacted
	p.Run("public-url")
	testenv.Contains(t, call(p, "CreateQueue&QueueName=orders"), public+"/000000000000/orders")
}
