package cluster

// Joined reports whether the node was added to a running cluster, as opposed to having bootstrapped it.
func (n *Node) Joined() bool { return n.stores.Identity().JoinedAt != 0 }
