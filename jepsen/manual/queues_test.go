package manual_test

import "testing"

func TestQueuesPage(t *testing.T) {
	p := open(t, "queues.md")
	serve(p, "jobs.fifo")
	call(p, "SendMessage&QueueUrl=jobs.fifo&MessageBody=job&MessageGroupId=ann&MessageDeduplicationId=1")
	for _, timeout := range []string{"0", "0", "600"} {
		call(p, "ReceiveMessage&QueueUrl=jobs.fifo&WaitTimeSeconds=20&VisibilityTimeout="+timeout)
	}
	contains(t, p.Run("queue show"), "1 received at least three times", "ann since")
}
