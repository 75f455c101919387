package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestExportPage(t *testing.T) {
	p := open(t, "export.md")
	p.Shell(`holdfast serve --data /var/lib/holdfast
holdfast serve --node target --data /var/lib/target --listen 10.0.0.2:4566 --admin 10.0.0.2:4567 --region eu-west-1`)
	p.Server("n1").AwaitReady()
	p.Server("target").AwaitReady()
	p.Shell(`cat > seed.jsonl <<'END'
{"type":"export","format":1,"region":"us-east-1","account":"000000000000"}
{"type":"queue","account":"000000000000","queue":"orders"}
{"type":"message","account":"000000000000","queue":"orders","body":"two pizzas"}
{"type":"queue","account":"000000000000","queue":"scratch"}
{"type":"message","account":"000000000000","queue":"scratch","body":"a note"}
{"type":"end"}
END
holdfast import seed.jsonl`)

	testenv.Contains(t, p.Run("export --admin"), "exported queues: 2, messages: 2")
	p.Server("n1").Kill()
	testenv.Contains(t, p.Run("rescued.jsonl"), "exported queues: 2, messages: 2")
	testenv.Contains(t, p.Run("import wanted.jsonl"), "the file was edited", "imported queues: 1, messages: 1")
	testenv.Contains(t, p.Shell("holdfast export --admin 10.0.0.2:4567"), "two pizzas", "queues: 1, messages: 1")
}
