package harnesscmd

import (
	"testing"

	"holdfast.internal/internal/cli/clitest"
)

func TestBenchHasNoKeyForAmazon(t *testing.T) {
	clitest.SetAWSKey(t, "key")
	if c := (BenchCommand{Endpoint: []string{"https://sqs.us-east-1.amazonaws.com"}}); c.signer() != nil {
		t.Error("got a signer")
	}
}
