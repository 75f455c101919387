package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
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

	const pattern = "http://{name}.fn-{account}.svc:8080"
	p.Replace(pattern, pattern) // never contacted, because no function is created
	p.Run("function bind")
	testenv.Contains(t, p.Shell("holdfast settings get lambda"), "*="+pattern)
	p.Server("n1").Stop()

	p.Run("--region elasticmq")
	p.Shell("curl -fsS http://127.0.0.1:9324 -d Action=CreateQueue -d QueueName=orders")
	attributes := p.Shell("curl -fsS http://127.0.0.1:9324/000000000000/orders -d Action=GetQueueAttributes -d AttributeName.1=All")
	testenv.Contains(t, attributes, "arn:aws:sqs:elasticmq:000000000000:orders")
	p.Server("n1").Stop()
}
