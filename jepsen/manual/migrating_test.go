package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

func TestMigratingPage(t *testing.T) {
	p := open(t, "migrating.md")
	useAWS(t, p)
	p.Shell("holdfast serve --node amazon --data amazon --region eu-west-1 --account 123456789012 --listen 10.0.0.1:4566 --admin 10.0.0.1:4567")
	p.Replace("https://sqs.eu-west-1.amazonaws.com", p.Server("amazon").API)
	p.Shell("curl -fsS http://10.0.0.1:4566 -d 'Action=CreateQueue&QueueName=orders&Attribute.1.Name=VisibilityTimeout&Attribute.1.Value=77'")

	p.Run("--account")
	p.Run("get-queue-attributes")
	const storedURL = "https%3A%2F%2Fsqs.eu-west-1.amazonaws.com%2F123456789012%2Forders"
	testenv.Contains(t, call(p, "GetQueueAttributes&AttributeName.1=All&QueueUrl="+storedURL), ">77<", "arn:aws:sqs:eu-west-1:123456789012:orders")
	p.Server("n1").Stop()

	p.Run("--region elasticmq")
	p.Shell("curl -fsS http://127.0.0.1:9324 -d Action=CreateQueue -d QueueName=orders")
	attributes := p.Shell("curl -fsS http://127.0.0.1:9324/000000000000/orders -d Action=GetQueueAttributes -d AttributeName.1=All")
	testenv.Contains(t, attributes, "arn:aws:sqs:elasticmq:000000000000:orders")
	p.Server("n1").Stop()

	exportAndImport(t, p)
}

func exportAndImport(t *testing.T, p *manual.Page) {
	t.Helper()
	p.Shell("unset AWS_DEFAULT_REGION")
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
	p.Run("import small.jsonl")
	testenv.Contains(t, p.Shell("holdfast export --admin 10.0.0.2:4567"), "two pizzas", `"base64":"AAEC"`, "queues: 2, messages: 2")
}
