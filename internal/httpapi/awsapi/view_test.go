package awsapi_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// staleSettings is a follower that sees that access enforcement was enabled only after it syncs.
type staleSettings struct {
	*cluster.Node
	settings raftfsm.Settings
}

func (s *staleSettings) Settings() raftfsm.Settings { return s.settings }

func (s *staleSettings) Sync(context.Context) error {
	s.settings = s.Node.Settings()
	return nil
}

func TestViewIsAuthorizedOnANodeThatMissedTheSwitchToEnforce(t *testing.T) {
	toy := toyService()
	toy.Actions["Greet"].Run = func(r *awsapi.Request) error { return r.View(raftfsm.ResourceKey{}, func(raftfsm.View) {}) }
	f := newFixture(t)
	follower := &staleSettings{f.node, f.node.Settings()}
	follower.settings.Access = raftfsm.PoliciesOpen
	f.server = awsapi.New(t.Context(), follower, awsapi.Config{
		Services: []*awsapi.Service{toy}, Logger: slog.New(slog.DiscardHandler), RootKey: rootKey, MaxBodies: 1 << 20,
		Now: time.Now, NewID: wire.RandomUUID,
	})
	if got := f.serve(f.request(sigv4.Credentials{}, "", "/toy/Greet/ann", "")); !strings.HasPrefix(got, "403") {
		t.Errorf("unsigned: got %s, want 403", got)
	}
	if got := f.serve(f.request(rootKey, "toy", "/toy/Greet/ann", "")); !strings.HasPrefix(got, "200") {
		t.Errorf("root: got %s, want 200", got)
	}
}
