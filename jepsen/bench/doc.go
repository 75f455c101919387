// Package bench benchmarks a broker over HTTP, either alone or against an echo server as the baseline (the "floor").
//
// The load generator runs one goroutine per connection. On a small machine it shares the cores with the broker, so the
// client's cost is part of every ratio. The default client is Go's net/http, which costs about as much as an SDK and
// which the performance targets assume. Raw is a minimal client that writes requests built before the measurement
// starts, so its results reflect more of the broker's own cost.
//
// The echo server is a separate process that reads the same requests and returns a copy of the broker's response to
// each, so it has only the cost of HTTP. The echo server and the broker are measured alternately, and the median ratio
// of their throughputs shows how close the broker comes to the machine's limit.
//
// The default phases are:
//
//   - send: SendMessage, or SendMessageBatch with --batch
//   - batch: SendMessageBatch with ten messages
//   - drain: ReceiveMessage for ten messages and DeleteMessageBatch, on a preloaded queue
//   - cycle: send, receive and delete one message
//   - trip: latency from the start of a send to the response of a long poll
//   - wake: latency from the response of a send to the response of a waiting long poll
//
// These phases run only on request:
//
//   - publish: Publish to a topic to which all queues are subscribed
//   - deliver: like drain, on queues that were filled through a topic
//   - post: deliveries to HTTP subscriptions whose endpoint is this process
//   - attributes: GetQueueAttributes for all attributes
//   - list: ListQueues
//
// Scale starts and compares two nodes, one with ten times the other's queues, connections, backlog, groups or body
// size.
package bench
