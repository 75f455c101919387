package cli

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestStorageQuotaStopsAnAbandonedQueue(t *testing.T) {
	t.Parallel()
	const account = "000000000000"
	s := serve(t, t.TempDir())
	run := func(code int, args ...string) string { return command(t, code, append(args, "--admin", s.Admin)...) }
	page := func(path string) string { return get(t, http.DefaultClient, s.Admin+path, http.StatusOK) }
	keys := credentials.NewStaticCredentialsProvider("any", "any", "")
	queues := sqs.New(sqs.Options{Region: "us-east-1", BaseEndpoint: &s.API, Credentials: keys})
	topics := sns.New(sns.Options{Region: "us-east-1", BaseEndpoint: &s.API, Credentials: keys})
	createQueue(t, s, "abandoned", nil)
	topic := createTopic(t, topics, "events", nil)
	if _, err := topics.Subscribe(t.Context(), &sns.SubscribeInput{
		TopicArn: &topic, Protocol: new("sqs"), Endpoint: new("arn:aws:sqs:us-east-1:" + account + ":abandoned"),
	}); err != nil {
		t.Fatal(err)
	}
	url := s.API + "/" + account + "/abandoned"
	send := func() error {
		_, err := queues.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: &url, MessageBody: new("m")})
		return err
	}
	publish := func() error {
		_, err := topics.Publish(t.Context(), &sns.PublishInput{TopicArn: &topic, Message: new("m")})
		return err
	}
	doctor := func() string { return page("/trouble?fresh=true&only=trouble") }

	run(0, "account", "set", account, "--max-queue-messages", "5")
	run(0, "account", "set", account, "--max-messages", "6")
	if err := errors.Join(send(), send(), publish(), publish()); err != nil {
		t.Fatal(err)
	}
	testenv.Contains(t, doctor(), `"kind":"storage-quota-near"`, "stores 4 messages")
	if err := publish(); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{send(), publish()} {
		e, ok := errors.AsType[smithy.APIError](err)
		if !ok || e.ErrorCode() != "OverLimit" || !strings.Contains(e.ErrorMessage(), account+"/abandoned") || retry.NewStandard().IsErrorRetryable(err) {
			t.Errorf("got %v, want an OverLimit that names the queue and is not retried", err)
		}
	}
	testenv.Contains(t, run(cmdutil.ExitNo, "doctor"), "critical: queue "+account+"/abandoned: storage-quota-reached",
		"critical: topic "+account+"/events: storage-quota-reached", "warning: account "+account+": storage-quota-near")
	testenv.Contains(t, run(0, "queue", "show", "abandoned"), "5 of 5 messages", "5 of 6 messages")
	testenv.Contains(t, page("/accounts"), `"messages":5`, `"max_messages":6,"max_queue_messages":5`)
	testenv.Contains(t, page("/identities"), `"max_messages":6,"max_queue_messages":5`)
	testenv.Contains(t, page("/console/queues/"+account+"/abandoned"), ">5 of 5<", ">5 of 6<")
	testenv.Contains(t, page("/console/"), "1 topic, 1 queue and 1 account", "queues?account="+account)
	testenv.Contains(t, page("/metrics"),
		`holdfast_account_stored_messages{account="`+account+`"} 5`,
		`holdfast_storage_quota_messages{account="`+account+`",scope="account"} 6`,
		`holdfast_quota_refusals_total{account="`+account+`",quota="storage"} 2`)

	if _, err := queues.PurgeQueue(t.Context(), &sqs.PurgeQueueInput{QueueUrl: &url}); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(send(), publish()); err != nil {
		t.Error(err)
	}
}
