package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestQueuesPage(t *testing.T) {
	p := open(t, "queues.md")
	useAWS(t, p)
	serve(p)
	testenv.Contains(t, p.Run("queue create hello"), "/000000000000/hello\n", "world\n", "Received and deleted 1 message.")
	p.Run("queue set")
	p.Run("queue send")
	testenv.Contains(t, p.Run("queue receive"), `"body":"{\"job\": 1}"`, `"name":"priority","type":"Number"`)
	for _, timeout := range []string{"0", "600"} {
		call(p, "ReceiveMessage&QueueUrl=jobs.fifo&WaitTimeSeconds=20&VisibilityTimeout="+timeout)
	}
	testenv.Contains(t, p.Run("queue pause"), "paused queue jobs.fifo until 2", "resumed queue jobs.fifo")
	// On a busy machine, starting the AWS CLI can outlast the default visibility timeout.
	p.Replace("ParkAfterReceives=3", "ParkAfterReceives=3 VisibilityTimeout=600")
	p.Run("defer:")
	testenv.Contains(t, p.Shell("holdfast queue peek orders.fifo --state delayed"), "parked", "order 2", "order 3")
	testenv.Contains(t, p.Run("queue parked"), "\nann ", "unparked group ann", "unparked 1 group")
	testenv.Contains(t, p.Shell("holdfast queue peek dead.fifo"), "order 1", "order 2")
	testenv.Contains(t, p.Run("queue show"), "1 received at least three times", "ann since")
}
