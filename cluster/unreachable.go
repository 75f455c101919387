package cluster

import (
	"cmp"
	"fmt"

	"holdfast.internal/cluster/peer"
)

// strangerAdvice is shown to the operator when nodes of two different clusters contact each other. The nodes cannot
// determine which of them is misconfigured.
const strangerAdvice = "stop the node that was started with the wrong --data or --cluster, and start it with the correct values"

// whyUnreachable explains why a call to a member failed with err, in text that does not vary between retries. The
// argument own is this node's cluster ID.
func whyUnreachable(err error, own string) string {
	switch data, theirs := otherData(err); {
	case theirs:
		return fmt.Sprintf("it %s, but this node belongs to cluster %s: %s", data, own, strangerAdvice)
	case data != "":
		return "it " + data + ": its status shows what to do"
	}
	return cmp.Or(peer.Reason(err), "the request timed out")
}

// otherData describes the data of a peer whose call failed because the peer is not in this node's cluster, and returns
// "" for any other error. The result theirs is true if the peer belongs to another cluster, and false if it has none.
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

// strangers lists the members that are not in this node's cluster or whose data is incompatible with this node's,
// followed by advice for the operator.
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
