package manual_test

import (
	"os"
	"testing"
)

func TestConfigurationPage(t *testing.T) {
	p := open(t, "configuration.md")
	page, err := os.ReadFile("../../docs/configuration.md")
	must(t, err)
	must(t, os.WriteFile(p.Path("holdfast.yaml"), []byte(submatch(t, "```yaml\n([^`]+)", string(page))), 0o600))
	contains(t, p.Run("--print-config"), `"purge-wait":"30s"`)
	p.Server("n1").AwaitReady()
	contains(t, p.Shell("holdfast settings get purge-wait"), "30s")

	const public = "https://queues.example.com"
	p.Replace(public, public) // only stored
	p.Run("public-url")
	contains(t, call(p, "CreateQueue&QueueName=orders"), public+"/000000000000/orders")
}
