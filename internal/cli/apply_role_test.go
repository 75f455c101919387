package cli

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/clitest"
)

func TestNodeCreatesItsRolesBeforeTheSchedulesThatUseThem(t *testing.T) {
	const file = `queues: {reports: {}}
roles:
  reporter: {trust: [scheduler], attach: [AmazonSQSFullAccess]}
scheduleGroups:
  default:
    schedules:
      daily: {ScheduleExpression: rate(1 day), target: {queue: reports, role: reporter, Input: due}}
`
	clitest.SetAWSKey(t, testRootSecret)
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--resources", resourcesFile(t, file))...)
	s.expectApply(file, "0 created, 0 updated, 4 unchanged\n")
	got, err := s.operatorClients().SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("reports"), WaitTimeSeconds: 20})
	if err != nil || len(got.Messages) != 1 {
		t.Fatalf("got %+v, %v; want the schedule's input", got, err)
	}
}
