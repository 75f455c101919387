// Package jepsen is the fault-injection harness. It starts brokers as processes, injects faults, records what clients
// observe, and checks that history. [Run] does all of this for `holdfast jepsen`; [Check] rechecks the directory of an
// earlier run.
//
// The harness imports none of the broker's packages and uses only HTTP, so that a bug in the broker cannot also be
// present in the checker and go unnoticed.
//
//	fault        killed processes, damaged files, and failing disks, clocks and network links
//	nemesis      the fault catalog, the fault plan, and the cluster under test
//	balance      a load balancer that routes to ready nodes
//	trial        three nodes behind that balancer, for experiments (`make cluster`)
//	workload     clients that record their requests and responses
//	history      the recorded operations
//	checker      checks a history for violations of the broker's guarantees
//	report       the results of a run as text, JSON and HTML
//	ledger       a log of all runs
//	mutants      deliberate bugs that the harness must find (`make mutants`)
//	elasticmq    runs the harness against ElasticMQ (`make elasticmq`)
//	bench        a load generator, compared with an echo server (`holdfast bench`)
//	mutate       mutation testing: checks that breaking a line fails a test (`make mutate`)
//	conformance  checks responses against those of AWS, case by case
//	hosts        the binary in containers, on shared directories and under nohup (`make hosts`)
//	manual       runs the commands shown in docs/ (`make manual`)
//	console      tests the web console in a real browser (`make test-console`)
//	testdata     data directories of released versions, with their responses (`make record`)
//	clients      tests with AWS SDKs in other languages (`make test-clients`)
//
// This package's tests run the real binary: HOLDFAST_BIN if it is set, or else one that they build.
package jepsen
