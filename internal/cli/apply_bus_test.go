package cli

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
)

func TestApplyBusesAndSchedulesUnderEnforcedAccess(t *testing.T) {
	s := serveAsRoot(t)
	const file = `queues: {reports: {}}
buses:
  shop:
    tags: {team: pay}
    rules:
      orders: {EventPattern: {source: [shop]}, targets: {report: {queue: reports}}}
scheduleGroups:
  billing:
    tags: {team: pay}
    schedules:
      daily: {ScheduleExpression: rate(1 day), target: {queue: reports, Input: due}}
`
	const created = "create queue reports\ncreate bus shop\ncreate rule shop/orders\ncreate schedule group billing\ncreate schedule billing/daily\n"
	s.expectApply(file, created+"dry run: 5 to create, 0 to update, 0 unchanged\n", "--dry-run")
	s.expectApply(file, created+"5 created, 0 updated, 0 unchanged\n")
	s.expectApply(file, "0 created, 0 updated, 5 unchanged\n")
	got, err := s.operatorClients().SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("reports"), WaitTimeSeconds: 20})
	if err != nil || len(got.Messages) != 1 || *got.Messages[0].Body != "due" {
		t.Fatalf("got %+v, %v; want the schedule's input", got, err)
	}
}
