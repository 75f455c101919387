package awsapi_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsapi"
)

func TestReservedMemoryIsLeasedUntilTheActionReturns(t *testing.T) {
	const size = 512 << 10
	var f *fixture
	var leased int
	actions := awsapi.Actions("toy", []awsapi.Action{{Name: "GetReport", Rule: awsapi.OnAccount, Run: func(r *awsapi.Request) error {
		err := r.ReserveResponse(size)
		leased = f.server.Leased()
		return err
	}}})
	f = newFixture(t, &awsapi.Service{Name: "toy", Actions: actions, TargetPrefix: "Toy."})
	got := f.serve(f.request(rootKey, "toy", "/", "{}", "X-Amz-Target", "Toy.GetReport"))
	if !strings.HasPrefix(got, "200 ") || leased != size || f.server.Leased() != 0 {
		t.Errorf("got %s, with %d bytes leased during the action and %d after it", got, leased, f.server.Leased())
	}
}
