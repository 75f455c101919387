package admin_test

import (
	"context"
	"net/http"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/raftfsm"
)

func (*fakeNode) CatchUp(context.Context) error { return cluster.ErrNoLeader }

func (*fakeNode) ViewClone(f func(raftfsm.View)) error {
	raftfsm.NewShadow().View(f)
	return nil
}

func TestExportIsCurrentUnlessStaleWillDo(t *testing.T) {
	handler := newHandler(newNode(), 10)
	call(t, handler, http.MethodGet, "/export", "", http.StatusServiceUnavailable)
	call(t, handler, http.MethodGet, "/export?stale=true", "", http.StatusOK)
}

// cloningNode runs the meanwhile callback during its first ViewClone call.
type cloningNode struct {
	*fakeNode
	meanwhile func()
}

func (n *cloningNode) ViewClone(f func(raftfsm.View)) error {
	if meanwhile := n.meanwhile; meanwhile != nil {
		n.meanwhile = nil
		meanwhile()
	}
	return n.fakeNode.ViewClone(f)
}

func TestOneExportAtATime(t *testing.T) {
	node := &cloningNode{fakeNode: newNode()}
	handler := newHandler(node, 10)
	node.meanwhile = func() { call(t, handler, http.MethodGet, "/export?stale=true", "", http.StatusConflict) }
	call(t, handler, http.MethodGet, "/export?stale=true", "", http.StatusOK)
}
