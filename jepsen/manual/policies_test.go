package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestPoliciesPage(t *testing.T) {
	p := open(t, "policies.md")
	p.Shell("holdfast serve")
	testenv.Contains(t, p.Run("policy check"), "allowed by statement 1", "SendToOwn")
	testenv.Contains(t, p.Shell("holdfast policy check shop sqs:SendMessage shop-orders || echo ended with $?"), "no identity-based policy", "ended with 1")
}
