package manual_test

import (
	"os"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestDeadLettersPage(t *testing.T) {
	p := open(t, "dead-letters.md")
	serve(p, "other")
	readme, err := os.ReadFile("../../README.md")
	testenv.Must(t, err)
	p.Shell(submatch(t, "bin/(holdfast queue create .+)", string(readme))) // the page assumes that the quick start was run
	p.Run("--dead-letter-queue")
	send := func(queue, body string) (id string) {
		return submatch(t, "<MessageId>(.+)</MessageId>", call(p, "SendMessage&QueueUrl="+queue+"&MessageBody="+body))
	}
	id := send("orders", "first")
	send("orders", "second")
	p.Await("two dead letters", func() bool {
		call(p, "ReceiveMessage&QueueUrl=orders&VisibilityTimeout=0")
		return strings.Contains(p.Shell("holdfast queue show dead"), "2 visible")
	})
	testenv.Contains(t, p.Run("peek"), id, "second")
	testenv.Contains(t, p.Run("find"), "second")
	p.Replace("5fea7756-0ea4-451a-a703-a558b933e274", id)
	p.Run("redrive")
	testenv.Contains(t, p.Shell("holdfast queue peek orders"), "first", "second")
	send("dead", "stray")
	p.Run("--to")
	testenv.Contains(t, p.Shell("holdfast queue peek other"), "stray")

	testenv.Contains(t, p.Run("trace"), "sent", "received", "moved")

	tail := p.Start("tail")
	p.Await("an event", func() bool {
		send("orders", "watched")
		return strings.Contains(tail.Output(), "sent")
	})
	tail.Stop()

	testenv.Contains(t, p.Run("purge"), "purged queue dead")
}
