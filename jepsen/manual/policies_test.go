package manual_test

import "testing"

func TestPoliciesPage(t *testing.T) {
	p := open(t, "policies.md")
	p.Shell("holdfast serve")
	contains(t, p.Run("policy check"), "allowed by statement 1", "SendToOwn")
	contains(t, p.Shell("holdfast policy check shop sqs:SendMessage shop-orders || echo ended with $?"), "no identity-based policy", "ended with 1")
}
