package cluster

import (
	"cmp"
	"fmt"

	"holdfast.internal/cluster/peer"
)

// strangerAdvice is what the operator of nodes of two clusters must know. None of them
// can tell which one is in the wrong place.
const strangerAdvice = "stop the node that was started with the wrong --data or --cluster, and start it with the correct values"

// whyUnreachable says why a member does not answer, in words that stay the same from try to
// try. Own is the cluster of this node.
func whyUnreachable(err error, own string) string {
	switch data, theirs := otherData(err); {
	case theirs:
		return fmt.Sprintf("it %s, but this node belongs to cluster %s: %s", data, own, strangerAdvice)
	case data != "":
		return "it " + data + ": its status shows what to do"
	}
	return cmp.Or(peer.Reason(err), "the request timed out")
}

// otherData says which data a node has that does not answer because it is not of this
// node's cluster; empty if that is not why. The other answer is whether it is that of
// another cluster.
func otherData(err error) (data string, theirs bool) {
	id, other := peer.OtherCluster(err)
	switch {
	case !other:
		return "", false
	case id == "":
		return "has no data from this cluster", false
	}
	return "has the data of cluster " + id, true
}

// strangers says which members are not of this node's cluster or do not fit its data, and
// what is to be done.
func (n *Node) strangers() (reasons []string) {
	advise := false
	for _, t := range n.members.others() {
		err := n.members.silent(t.Name)
		if peer.Misfit(err) {
			reasons = append(reasons, "no connection with "+t.Name+": "+peer.Reason(err))
		}
		data, theirs := otherData(err)
		if data != "" {
			reasons = append(reasons, t.Name+" "+data)
		}
		advise = advise || theirs
	}
	if advise {
		reasons = append(reasons, fmt.Sprintf("this node belongs to cluster %s: %s", n.clusterID(), strangerAdvice))
	}
	return reasons
}
