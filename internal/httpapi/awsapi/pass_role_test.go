package awsapi_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
)

// staleIdentities is a follower that sees identity updates only when it syncs.
type staleIdentities struct {
	*cluster.Node
	identities *iam.State
}

func (s *staleIdentities) Identities() *iam.State { return s.identities }

func (s *staleIdentities) Sync(context.Context) error {
	s.identities = s.Node.Identities()
	return nil
}

func TestPassRoleSeesCurrentRolesOncePerAttempt(t *testing.T) {
	create := iam.CreateRole{Account: account, Role: "r", Trust: "{}"}
	for name, c := range map[string]struct {
		before, between iam.Change
		want            bool
	}{
		"created after the rule": {iam.CreateUser{Account: account, User: "other"}, create, false},
		"deleted after the rule": {create, iam.DeleteRole{Account: account, Role: "r"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f, toy := newFixture(t), toyService()
			lookUp := func(r *awsapi.Request) error {
				role, err := r.PassRole("arn:aws:iam::"+account+":role/r", "arn:aws:events:us-east-1:"+account+":rule/r")
				if (role != nil) != c.want {
					t.Errorf("got the role %v, want one: %v", role, c.want)
				}
				return err
			}
			toy.Actions["Greet"].Run = lookUp
			toy.Actions["Greet"].Rule = func(r *awsapi.Request, _ string) error {
				defer f.do(iam.Update{Changes: []iam.Change{c.between}})
				return lookUp(r)
			}
			f.server = awsapi.New(t.Context(), &staleIdentities{f.node, f.node.Identities()}, awsapi.Config{
				Services: []*awsapi.Service{toy}, Logger: slog.New(slog.DiscardHandler), RootKey: rootKey, MaxBodies: 1 << 20,
				Now: time.Now, NewID: wire.RandomUUID,
			})
			f.do(iam.Update{Changes: []iam.Change{c.before}})
			if got := f.serve(f.request(rootKey, "toy", "/toy/Greet/ann", "")); !strings.HasPrefix(got, "200") {
				t.Errorf("got %s, want 200", got)
			}
		})
	}
}
