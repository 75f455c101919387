package cluster

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// ViewClone calls f with a copy of the state that this node has applied. The node goes on
// meanwhile, but frees no body of that moment until f returns. A body that is damaged here
// is asked of the other members.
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
