package cli

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestDeniedTokenIsToldTheAction(t *testing.T) {
	serveGuarded(t)
	command(t, 0, "queue", "create", "q")
	setVariables(t, "HOLDFAST_TOKEN="+command(t, 0, "token", "add", "--scope", "read"))
	testenv.Contains(t, command(t, 1, "queue", "receive", "q"), "sqs:ReceiveMessage requires the root key")
	testenv.Contains(t, command(t, 1, "topic", "create", "t"), "calling an AWS API requires the root key")
}
