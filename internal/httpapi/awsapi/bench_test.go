package awsapi_test

import (
	"cmp"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/sqs"
)

// sendChecks returns the access checks of a user's SendMessage of 1 KiB, with the headers that the SDK for Go signs.
func sendChecks(b *testing.B) (verify, decide func() error) {
	f := newFixture(b, sqsapi.Service())
	f.do(sqs.CreateQueue{Queue: sqs.QueueKey{Account: account, Name: "q"}})
	f.do(iam.Update{Changes: []iam.Change{iam.AttachPolicy{Account: account, User: "u", Policy: "AmazonSQSFullAccess"}}})
	body := `{"QueueUrl":"http://sqs.example/` + account + `/q","MessageBody":"` + strings.Repeat("x", 1024) + `"}`
	verify, decide, err := f.server.AccessChecks(f.request(userKey, "sqs", "/", body,
		"X-Amz-Target", "AmazonSQS.SendMessage", "Content-Type", "application/x-amz-json-1.0",
		"Amz-Sdk-Invocation-Id", "9b78ea1c-d5db-476e-bc73-0e1b54475bcc", "Amz-Sdk-Request", "attempt=1; max=3"))
	if err := cmp.Or(err, verify()); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	return verify, decide
}

func BenchmarkVerifyAndDecide(b *testing.B) {
	verify, decide := sendChecks(b)
	for b.Loop() {
		if err := cmp.Or(verify(), decide()); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkDecideSendMessage(b *testing.B) {
	_, decide := sendChecks(b)
	for b.Loop() {
		if err := decide(); err != nil {
			b.Fatal(err)
		}
	}
}
