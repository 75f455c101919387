package admin_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/cluster"
)

func (n *fakeNode) Reseal(context.Context) (string, int, error) {
	return "66687aadf862bd77", 2, n.condition
}

func TestReseal(t *testing.T) {
	for _, c := range []struct {
		condition error
		status    int
		want      string
	}{
		{nil, http.StatusOK, `{"sealed_under":"66687aadf862bd77","moved":2}`},
		{cluster.ErrCannotReseal, http.StatusConflict, "cannot re-encrypt"},
		{cluster.ErrNoLeader, http.StatusServiceUnavailable, cluster.ErrNoLeader.Error()},
	} {
		node := newTopicNode()
		node.condition = c.condition
		if got := post(t, node, "/settings/reseal", "application/json", "", c.status); !strings.Contains(got, c.want) {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
