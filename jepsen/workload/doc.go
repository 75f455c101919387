// Package workload uses queues the way applications do, and records the requests and responses in a history. It has
// producers, and consumers that delete, extend, release or abandon messages, or act on them late.
//
// Its client is the AWS SDK without retries, and detects when a failed request certainly had no effect.
//
// The workloads in the Catalogue create their own queues under an Env's prefix, declare what a run must cover, and can
// be combined. The queue workloads need only the SQS API. A checker can only detect what a workload provokes, so each
// workload is tested against a reference model with the bugs that it is meant to find. Standard, FIFO and Register are
// for tests that supply their own queues.
//
// The topic workloads subscribe their own queues, and an in-process HTTP endpoint that records each delivery attempt
// and misbehaves according to the seed (endpoint_script.go).
//
// The workloads for queue controls and event source mappings also need the admin port, so they do not run against the
// model; planted bugs (jepsen/mutants) test them instead.
//
// The event bus and schedule workloads read their target queues in the same way as the topic workloads.
package workload
