// Package overlap lets a leader fsync its entries while the followers receive and fsync them (Ongaro's dissertation,
// section 10.2.1), so that a command waits for one fsync instead of two in sequence.
//
// hashicorp/raft replicates an entry once StoreLogs has returned, and from then on counts the leader as having it. Log
// returns before the fsync, so Raft's commit index may be too high by the one batch that is being synced, called the
// tail. The commit index is correct below the tail, and becomes fully correct when the fsync succeeds.
//
// # What the user of a Log must do
//
//  1. Apply no entry before Await has returned for it. Responses, reads, snapshots, backups, deliveries and the
//     recorded commit index all derive from applied entries.
//  2. Pass every commit index through Durable before it leaves the node. Otherwise followers would apply the tail, and
//     members would record it as data that this node can never lose.
//
// # Why that is enough, in raft v1.8.0
//
// Only a leader's own commands can form a tail. The following entries, and all entries before them, are durable when
// StoreLogs returns:
//
//   - Configurations and barriers, whose commit Raft acts on without involving the state machine.
//   - The no-op that begins a term. A commit index lowered to just below the tail is therefore still in the leader's
//     own term, and only such entries may be committed by counting replicas.
//   - Entries that a follower receives.
//
// A leader may step down or transfer leadership while it has a tail:
//
//   - It votes as if the tail were durable, which only makes it reject more candidates. If the fsync succeeds, the
//     result is the same as if it had completed first. If it fails, nothing has relied on the tail.
//   - If it is elected again, it commits nothing before its no-op is durable.
//   - It may acknowledge the tail to the next leader, since Raft does not store again entries that it already has. That
//     commits nothing: a leader counts replicas only from the first entry of its own term, and this node must store
//     that entry to acknowledge it. A snapshot that it acknowledges is already committed.
//   - The store truncates or replaces the log only after the fsync.
//
// A leader that loses its tail in a power failure is behind its followers. It cannot write different entries with the
// same index and term, because it can lead again only in a later term. A leader whose process is killed finds the tail
// in the page cache, and wal.OpenLog syncs it before Raft sees it.
//
// Heartbeats carry no commit index. If an fsync fails or hangs, the batch remains the tail until the process exits.
package overlap
