// Package scenarios has only tests. They replay the failures of a grocery shop's order queue that the
// article "Queues & Delivery Semantics" simulates, on the real state machine with the real worker or
// poller, in virtual time. Each test compares its result with the article's and explains any difference.
//
// To print the results at the article's full sizes:
//
//	HOLDFAST_LONG=1 go test -v ./internal/testutil/scenarios
package scenarios
