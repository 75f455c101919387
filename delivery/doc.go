// Package delivery makes one attempt to deliver a message to an HTTP endpoint, a function or a mail relay, and returns
// the result. It knows nothing about Raft or pending deliveries: the caller decides what to send, when, and how often.
//
// A [Client] is configured with the cluster's [Rules] and the node's [Site]. [Client.Send] turns a [Request] into a
// [Result]. [Client.Invoke] calls a function synchronously and classifies its response.
//
// Any client that may subscribe can choose where the leader connects, so every address is checked after it is resolved
// and before it is dialed (address.go, dial.go). Functions, the relay and the proxy are configured by the operator, so
// only the addresses in alwaysRefused are blocked for them. Behind a proxy, the node does not dial the endpoint itself,
// and checks as much as it can determine (proxy.go).
package delivery
