// Package raftfsm runs the pure state machines of the services as one raft.FSM.
//
// It adds what Raft needs and the services must not contain: locking, the encoding of log entries, snapshots and
// results, cluster time, replicated settings (including the receipt handle keys), panic isolation, and the digests that
// replicas compare. [Machine] describes how an entry is applied, and the invariants.
//
// A service is a fsm.Service (package internal/raftfsm/fsm). NewRegistry takes the list of services, and the Registry
// creates machines and encodes their commands and outcomes. A nil *Registry has the built-in SQS, SNS and IAM. Handlers
// and workers read a service's state with View.State.
//
// An entry is a header (format version, time) followed by operations, each a command with its origin. The caller
// encodes its command with Registry.AppendCommand. AppendEntryHeader and AppendOperation assemble the entry, and
// Machine applies it and returns an *Applied:
//
//	command, err := services.AppendCommand(nil, sqs.SendMessageBatch{…}, bodies)
//	entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, version, t), raftfsm.Origin{}, command)
//	applied := raft.Apply(entry, timeout).Response().(*raftfsm.Applied)
//
// A kind number, which identifies a type of command, result or error, is never reused. Nothing here reads a clock or
// uses the disk or network. Only NewSigningKey uses randomness, and its key is replicated in a command.
package raftfsm
