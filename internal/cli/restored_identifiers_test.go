package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	awsmiddleware "github.com/aws/aws-sdk-go-v2/aws/middleware"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/clitest"
)

// Four clusters continue from the same state: the original, two restores of its backup, and a
// recovery of a lagging copy. Each gets the same requests.
func TestRestoreAndRecoverReuseNoIdentifier(t *testing.T) {
	t.Parallel()
	const topic = testTopicARN + ".fifo"
	data, lagging, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup")
	first := serve(t, data)
	plain := createQueue(t, first, "plain", nil)
	fifo := createQueue(t, first, "copies.fifo", map[string]string{"FifoQueue": "true"})
	snsCall(t, first, "CreateTopic", "Name", "orders.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true")
	snsCall(t, first, "Subscribe", "TopicArn", topic, "Protocol", "sqs", "Endpoint", testQueueARN("copies.fifo"))
	kept := createQueue(t, first, "kept", map[string]string{"VisibilityTimeout": "600"})
	send(t, first, kept, "in the backup")
	keptHandle := receive(t, first, kept, 1)[0].ReceiptHandle
	command(t, 0, "snapshot", "save", file, "--admin", first.Admin)
	first.stop()
	if err := os.CopyFS(lagging, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}

	restore := func() string {
		dir := t.TempDir()
		command(t, 0, "snapshot", "restore", file, "--data", dir)
		return dir
	}
	clitest.WriteFile(t, filepath.Join(lagging, store.UnfinishedFile), "recover\n") // forces recover to run on a single node
	command(t, 0, "recover", lagging)

	issuedBy := map[[2]string]string{}
	lostHandles := map[string][]*string{} // keyed by queue URL
	for _, cluster := range []struct{ name, dir string }{
		{"original", data}, {"first restore", restore()}, {"second restore", restore()}, {"recovery", lagging},
	} {
		s := serve(t, cluster.dir)
		issued := func(kind, value string) {
			if other, reused := issuedBy[[2]string{kind, value}]; reused {
				t.Errorf("%s: %s %q was already issued by the %s", cluster.name, kind, value, other)
			}
			issuedBy[[2]string{kind, value}] = cluster.name
		}
		deleteMessage := func(queue string, handle *string) (inFlight string) {
			_, _ = s.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: handle}) // checked through the in-flight count below
			return getAttributes(t, s, queue)["ApproximateNumberOfMessagesNotVisible"]
		}

		sent, err := s.SQS.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: &plain, MessageBody: &cluster.name})
		if err != nil {
			t.Fatal(err)
		}
		issued("log index", awsmiddleware.GetRawResponse(sent.ResultMetadata).(*smithyhttp.Response).Header.Get("x-holdfast-index"))
		late := createQueue(t, s, "created-later", nil)
		send(t, s, late, cluster.name)
		published := snsCall(t, s, "Publish", "TopicArn", topic, "Message", cluster.name, "MessageGroupId", "g", "MessageDeduplicationId", "d")
		issued("topic sequence number", regexp.MustCompile(`<SequenceNumber>(\d+)`).FindStringSubmatch(published)[1])

		for _, queue := range []string{plain, late, fifo} {
			m, name := receive(t, s, queue, 1)[0], filepath.Base(queue)
			issued("MessageId", *m.MessageId)
			if queue == fifo {
				issued("queue sequence number", m.Attributes[string(types.MessageSystemAttributeNameSequenceNumber)])
			}
			for _, handle := range lostHandles[name] {
				if deleteMessage(queue, handle) != "1" {
					t.Errorf("%s: the handle of a lost message deleted a new one in %s", cluster.name, name)
				}
			}
			lostHandles[name] = append(lostHandles[name], m.ReceiptHandle)
			if deleteMessage(queue, m.ReceiptHandle) != "0" {
				t.Errorf("%s: a new handle did not delete its message in %s", cluster.name, name)
			}
		}
		if deleteMessage(kept, keptHandle) != "0" {
			t.Errorf("%s: the handle of a message in the backup did not delete it", cluster.name)
		}
		s.stop()
	}
}
