package checker

// Names of the coverage counters for a cluster that the harness runs itself.
const (
	DigestsCompared = "digests compared"
	TimeReadings    = "readings of cluster time"
	AnswersInLogs   = "answers found in a node's log"
)

// clusterProperties returns the guarantees of the cluster as a whole.
func clusterProperties() []Property {
	return []Property{{
		Name: "P18-recovery", check: checkRecovery,
		Text: "a node that can reach a quorum serves again within 10 s, and no node exits without a cause",
		Explanation: "The cluster recovers from a fault without an operator. A node violates this property if it fails every " +
			"request for more than 10 s while no fault is active, or while only a minority of other nodes is killed, paused, " +
			"partitioned or without power. Time during which the harness itself was stalled does not count, so an overloaded " +
			"machine is not blamed on the broker. A process that exits without a fault to explain it is also a violation. " +
			"The quorum faults heal only a majority and leave the other nodes down. That majority must commit a send within 30 s, " +
			"whether or not its nodes report that they are ready.",
	}, {
		Name: "P19-agreement", check: checkAgreement,
		Text: "all replicas compute the same state from the same log",
		Explanation: "If replicas diverged, a leader change would change the contents of queues. Each node keeps a running " +
			"checksum of the results of all entries, and reports it at every 4,096th entry. The harness compares these checksums " +
			"between nodes, and for each node before and after a restart. It also compares checksums of the whole state, which it " +
			"requests every two seconds and at the end. A node that detects that it differs from the majority exits with code 8. " +
			"That protects clients, but is still a violation. Typical cause: a clock or map iteration order in the state machine, " +
			"or a corrupt entry that was applied.",
	}, {
		Name: "P19b-log", check: checkWitness,
		Text: "every acknowledged operation is in each node's log, at the same index and in real-time order",
		Explanation: "Holdfast's responses name their log entry in the x-holdfast-index header. A request that started after " +
			"another completed must name a later entry. After the run, the harness dumps each node's log. The entry must contain " +
			"that command, for that queue or topic, with a result that matches the response, and committed entries must be " +
			"identical on all nodes. Only entries that have not been compacted can be compared.",
	}, {
		Name: "P20-clock", check: checkClusterTime,
		Text: "cluster time tracks real time and never runs ahead, even if one node's clock is wrong",
		Explanation: "Visibility timeouts, delays, deduplication windows and retries use cluster time. The harness reads it from " +
			"the leader and compares it with its own monotonic clock. Over the whole run, cluster time may gain at most 0.1% plus " +
			"250 ms. Under one leader it must never decrease, and must advance by at least 90% of any measured 5 s interval.",
	}, {
		Name: "P23-restore", check: func(*run, *verdict) {}, // checked by the restore fault itself, outside the history
		Text: "a restored node has the messages of its backup, and reuses no identifier that was issued after the backup",
		Explanation: "A restore loses the writes after the backup, but clients may still hold their receipt handles. The restore " +
			"fault sends, publishes and receives messages before and after a backup, and restores the backup twice to a separate " +
			"node. Each time, the messages of the backup must be there, and receipt handles from before the backup must work. New " +
			"messages must not get the MessageId, SequenceNumber or receipt handle of a lost message, and must survive deletes " +
			"with the handles of lost messages. Typical cause: counters continue from their values in the backup.",
	}}
}
