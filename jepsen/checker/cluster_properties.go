package checker

// The counters of a cluster that the harness runs.
const (
	DigestsCompared = "digests compared"
	TimeReadings    = "readings of cluster time"
	AnswersInLogs   = "answers found in a node's log"
)

// clusterProperties returns the promises of the cluster as a whole.
func clusterProperties() []Property {
	return []Property{{
		Name: "P18-recovery", check: checkRecovery,
		Text: "a node that can reach a majority serves again within 10 s, and none ends without a cause",
		Explanation: "Nobody has to step in after a fault. A node breaks the promise if it fails every call for more than 10 s while no fault is at work, " +
			"or while only a minority of other nodes is killed, paused, cut off or without power. Time in which the harness itself stood still does not count, " +
			"so an overloaded machine is not blamed on the broker. A process that ends without a fault to explain it breaks the promise too.",
	}, {
		Name: "P19-agreement", check: checkAgreement,
		Text: "all nodes make the same state of the same log",
		Explanation: "Otherwise a change of leader would change what is in the queues. Each node keeps a running checksum of the outcomes of all entries, and " +
			"shows it for every 4,096th. The harness compares these between nodes, and for one node before and after a restart; likewise " +
			"checksums of the whole state, which it asks for every two seconds and at the end. A node that finds itself " +
			"outvoted ends with exit code 8: that protects clients, and is a violation all the same. The usual causes are a clock or the order of a map " +
			"in the state machine, and a damaged entry that was applied.",
	}, {
		Name: "P19b-log", check: checkWitness,
		Text: "what was acknowledged is in the log of every node, at the same place and in the order of real time",
		Explanation: "Holdfast's answers name the entry that decided them, in the header x-holdfast-index. A call that began after another was answered must " +
			"name a later entry. After the run each node's log is dumped: the entry must hold that command, for that queue or topic, with a result that fits the " +
			"answer, and committed entries must be the same on all nodes. Only the part of a log that snapshots have not replaced can be compared.",
	}, {
		Name: "P20-clock", check: checkClusterTime,
		Text: "cluster time keeps pace with real time and never runs ahead, whatever one node's clock says",
		Explanation: "Leases, delays, windows and retries go by cluster time. The harness reads it from the leader and holds it against its own monotonic clock. " +
			"Over the whole run it may gain no more than a thousandth and 250 ms. Under one leader it must never go back, " +
			"and must advance by at least nine tenths of any 5 s that are measured.",
	}}
}
