package holdfasttest_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/holdfasttest"
	"holdfast.internal/internal/testutil/testenv"
)

func TestResourcesExistWhenStartReturns(t *testing.T) {
	path := filepath.Join(t.TempDir(), "resources.yaml")
	testenv.Must(t, os.WriteFile(path, []byte("queues: {orders: {}}"), 0o600))
	broker := holdfasttest.Start(t, holdfasttest.Resources(path))
	_, err := sqs.NewFromConfig(broker.Config).GetQueueUrl(t.Context(), &sqs.GetQueueUrlInput{QueueName: aws.String("orders")})
	testenv.Must(t, err)
}
