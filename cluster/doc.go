// Package cluster runs one node of a Raft cluster. It handles everything nondeterministic (time, disks, node identity,
// leadership) and passes it to the replicated state machine as data.
//
// The API is Node. Start opens the data directory, the stores and the Raft group; Do executes a command or a
// linearizable read; Poll long-polls a queue; View reads the applied state; Close drains and stops the node. A service
// needs only these and Config.Workers. Node delegates to these components:
//
//	group           the Raft group: setup, leadership, proposals and their retries
//	groupCommitter  group commit: packs waiting commands into few log entries
//	admission       backpressure on commands that grow the state, before they are proposed
//	line            the long-poll queue, first come, first served
//	clock           cluster time, with which every entry is stamped
//	tick loop       proposes work that becomes due without a client request
//	workers         background work of services (package worker), run while this node leads
//	snapshotter     decides when to take a snapshot
//	watchdog        exits the process when its disk fails or stalls
//	gauges          samples disk space and memory ten times a second
//
// A member of a multi-node cluster also has:
//
//	gateway       forwards requests to the leader, and relays for members that cannot reach it
//	bootstrapper  turns empty nodes into a cluster, once
//	gate          rejects members with a stale data directory or an incompatible version
//	port          the peer port (package peer), for Raft and for other requests
//	pings         polls the other members for their status
//	members       their latest status: which are up, what the log must keep, which disks are low
//	readiness     tracks whether this node keeps up with the leader
//
// No component holds a *Node; each gets its dependencies at construction. The central mechanisms are described at
// groupCommitter, confirmations (linearizable reads), gateway (forwarding with sessions), clientReceive (long polling
// across nodes) and snapshotter. DESIGN.md has the complete lock order.
//
// Invariants:
//
//   - The outcome of a write is returned only after a majority has fsynced its entry and the leader has applied it. The
//     local node may apply it a moment later.
//   - A client's command is executed at most once, however often the gateway sends it.
//   - ErrNoLeader and ErrOverloaded mean that the command was not and will not be executed. ErrOutcomeUnknown means
//     that it may have been, or may still be.
//   - A receive is proposed only if more messages are available than the receives in progress can take, or if only
//     the log can decide it (a retry, for example). A poll whose client has disconnected proposes nothing.
//   - Cluster time never decreases, and runs within 500 ppm of real time except for a logged step forward.
//   - Nothing is acknowledged after the first failed write to the log.
//
// Without Config.Members, a node is a single node: the only voter of its group, with Raft's in-memory transport and no
// peer port. Restarted with Members, it is the first member of a cluster that others join by Node.ChangeMembers.
package cluster
