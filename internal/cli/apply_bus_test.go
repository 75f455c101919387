package cli

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/clitest"
)

const busFile = `queues: {reports: {}}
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

func TestNodeCreatesItsBusesAndSchedules(t *testing.T) {
	clitest.SetAWSKey(t, testRootSecret)
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--resources", resourcesFile(t, busFile))...)
	s.expectApply(busFile, "0 created, 0 updated, 5 unchanged\n")
}

func TestApplyBusesAndSchedulesUnderEnforcedAccess(t *testing.T) {
	s := serveAsRoot(t)
	const created = "create queue reports\ncreate bus shop\ncreate rule shop/orders\ncreate schedule group billing\ncreate schedule billing/daily\n"
	s.expectApply(busFile, created+"dry run: 5 to create, 0 to update, 0 unchanged\n", "--dry-run")
	s.expectApply(busFile, created+"5 created, 0 updated, 0 unchanged\n")
	s.expectApply(busFile, "0 created, 0 updated, 5 unchanged\n")
	got, err := s.operatorClients().SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("reports"), WaitTimeSeconds: 20})
	if err != nil || len(got.Messages) != 1 || *got.Messages[0].Body != "due" {
		t.Fatalf("got %+v, %v; want the schedule's input", got, err)
	}
}
