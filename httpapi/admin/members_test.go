package admin_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"holdfast.internal/cluster"
)

// ChangeMembers echoes the requested change in Detail. Every change except AddMember completes immediately.
func (n *fakeNode) ChangeMembers(_ context.Context, c cluster.MemberChange) (cluster.MemberProgress, error) {
	p := cluster.MemberProgress{Stage: cluster.StageDone, Detail: fmt.Sprint(c.Action, " ", c.Name, "=", c.Address)}
	if c.Action == cluster.AddMember {
		p.Stage, p.Applied, p.Goal = cluster.StageCatchingUp, 1, 2
	}
	return p, n.condition
}

func TestChangeMembers(t *testing.T) {
	refused := func(reason cluster.MemberRefusal) error { return &cluster.MemberError{Reason: reason, Message: "why"} }
	for _, tt := range []struct {
		route, body string
		condition   error
		status      int
		want        string
	}{
		{"POST /members", `{"name":"n4","peer":"d:1"}`, nil, 202, `{"name":"n4","stage":"catching-up","detail":"add n4=d:1","applied":1,"goal":2}`},
		{"POST /members/n2/replace", `{"peer":"b:1"}`, nil, 200, `{"name":"n2","stage":"done","detail":"replace n2=b:1"}`},
		{"POST /members/n2/move", `{"name":"n2","peer":"b:2"}`, nil, 200, "move n2=b:2"},
		{"POST /members/s1/promote", "{}", nil, 200, "promote s1="},
		{"DELETE /members/n2", "", nil, 200, "remove n2="},
		{"POST /members/n2/move", `{"name":"n3","peer":"b:2"}`, nil, 400, "differs from the name"},
		{"POST /members", `{"name":"n4","address":"d:1"}`, nil, 400, "unknown field"},
		{"POST /members", "", nil, 415, "Content-Type"},
		{"POST /members/n2/replace", "", nil, 415, "Content-Type"},
		{"POST /members/n2/move", "", nil, 415, "Content-Type"},
		{"POST /members", "{}", refused(cluster.RefusedInvalid), 400, "why"},
		{"POST /members/n9/move", "{}", refused(cluster.RefusedUnknown), 404, "why"},
		{"DELETE /members/n2", "", refused(cluster.RefusedQuorum), 409, "why"},
		{"DELETE /members/n2", "", cluster.ErrNoLeader, 503, "no leader"},
	} {
		node := newNode()
		node.condition = tt.condition
		method, path, _ := strings.Cut(tt.route, " ")
		request, got := httptest.NewRequest(method, path, strings.NewReader(tt.body)), httptest.NewRecorder()
		if tt.body != "" {
			request.Header.Set("Content-Type", "application/json")
		}
		newHandler(node, 0).ServeHTTP(got, request)
		if got.Code != tt.status || !strings.Contains(got.Body.String(), tt.want) {
			t.Errorf("%s %s: got %d %s, want %d %s", tt.route, tt.body, got.Code, got.Body, tt.status, tt.want)
		}
	}
}
