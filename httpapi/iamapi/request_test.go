package iamapi

import (
	"errors"
	"testing"

	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

const account = "111111111111"

// lenientGateway allows everything.
type lenientGateway struct{ state *iam.State }

func (*lenientGateway) Authorize(Permission) error { return nil }

func (g *lenientGateway) Update(u iam.Update) (iam.Updated, error) {
	next, result, refusal := g.state.Apply(iam.Moment{DefaultAccount: account}, u)
	if refusal != nil {
		return result, refusal
	}
	g.state = next
	return result, nil
}

func TestChangeBetweenPermissionAndUpdate(t *testing.T) {
	tags := []iam.Tag{{Key: "protected"}}
	for _, c := range []struct {
		meanwhile iam.Change
		refused   bool
	}{
		{iam.UpdateUser{Account: account, User: "ann", NewPath: "/admins/"}, true},
		{iam.TagUser{Account: account, User: "ann", Set: tags}, true},
		{iam.TagPolicy{Account: account, Policy: "p", Set: tags}, true},
		{iam.AttachPolicy{Account: account, User: "ann", Policy: "AmazonSQSFullAccess"}, false}, // Terraform attaches in parallel
	} {
		g := &lenientGateway{iam.New()}
		g.Update(iam.Update{Changes: []iam.Change{
			iam.CreateUser{Account: account, User: "ann"}, iam.CreatePolicy{Account: account, Policy: "p", Document: "{}"},
		}})
		seen := g.state
		g.Update(iam.Update{Changes: []iam.Change{c.meanwhile}})
		var form awsquery.Form
		form.Reset()
		form.Add([]byte("UserName=ann&PolicyArn=" + seen.Policy(account, "p").ARN()))
		err := users.attachPolicy(&call{Request: Request{In: form.Root(), Account: account, Identities: seen, Gateway: g}})
		if e, ok := errors.AsType[*iam.Error](err); (err != nil) != c.refused || ok && e.Code != iam.ConcurrentModification {
			t.Errorf("after %T: got %v, want refused: %v", c.meanwhile, err, c.refused)
		}
	}
}

func TestBuiltInPolicies(t *testing.T) {
	for _, p := range iam.BuiltInPolicies() {
		if d, err := policy.ParseIdentity(p.Document); err != nil || len(d.Warnings()) > 0 || iam.New().Policy(account, p.Name) != p {
			t.Errorf("%s: got %v, want it sound and found by its name", p.Name, err)
		}
	}
}
