// Package raftfsm runs the pure state machines of the services as one raft.FSM.
//
// It adds what Raft needs and the services must not have: the lock, the encoding
// of log entries, snapshots and results, the cluster time of each entry, the
// replicated settings with the keys of the receipt handles, the isolation of
// panics, and the digests by which replicas are compared.
//
// A service is a fsm.Service (package internal/raftfsm/fsm). NewRegistry takes the list of
// services, and the Registry creates machines and encodes their commands and
// outcomes. A nil *Registry has the built-in SQS, SNS and IAM. Handlers and workers
// read a service's state with View.State.
//
// An entry is a header (format version, time) and operations, each a command
// with its origin. Registry.AppendCommand encodes a command where it is made;
// AppendEntryHeader and AppendOperation put a proposal together; Machine
// decodes and applies it, and hands out one *Applied for each entry:
//
//	command, err := services.AppendCommand(nil, sqs.SendMessageBatch{…}, bodies)
//	entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, version, t), raftfsm.Origin{}, command)
//	applied := raft.Apply(entry, timeout).Response().(*raftfsm.Applied)
//
// Invariants: the same entries give the same state, results and digests on
// every replica; cluster time never goes back; body numbers rise by one; a
// number in the tables of kinds is never used again for another thing; nothing
// here reads a clock or touches disk or network, and only NewSigningKey, whose key
// travels in a command, draws random numbers.
package raftfsm
