package cluster

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// ViewClone calls f with a copy of this node's applied state. The node keeps applying entries, but frees no body that
// the copy references until f returns. Bodies that are damaged on this node are fetched from other members.
func (n *Node) ViewClone(f func(raftfsm.View)) error {
	var held *wal.Held
	read := func(number uint64) ([]byte, error) {
		body, err := held.Read(number)
		if isDamage(err) {
			return n.damage.recover(number, err)
		}
		return body, err
	}
	clone, err := n.machine.Clone(func() raftfsm.ReadBody {
		held = n.stores.Hold()
		return read
	})
	defer held.Release()
	if err != nil {
		return err
	}
	clone.View(f)
	return nil
}
