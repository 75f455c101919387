// Package raftguard protects a node from known faults of hashicorp/raft v1.8.0, without patching the
// library. DESIGN.md lists each fault with its guard and its test. Consensus safety depends on them,
// and they must be checked again against the source of any other version.
//
// A node uses the package in four places:
//
//   - RepairLog runs before each raft.NewRaft.
//   - New wraps the transport of each Raft instance, and WrapNetwork the network transport inside it.
//   - Config.Snapshotting is held while the node has Raft take a snapshot.
//   - Outstanding tracks the futures that must be resolved before Raft is shut down.
//
// The package imports nothing else of this module: Config is all that it knows about the node.
package raftguard
