// Package admin is the operator's side of a node, on a port of its own: status,
// findings, metrics, queues, topics and their jobs, settings, identities and profiles.
//
// Each route (routes.go) has a rule (rules.go), which the gate (gate.go) holds
// against the caller before the handler runs. A handler that lists the things of
// all accounts shows what caller.sees. docs/admin-port.md tells it for operators.
//
// Services add their routes, metrics and findings through internal/httpapi/adminapi.
// The parts of SQS, SNS and IAM are in services.go.
//
// The face: New gives the Port, an http.Handler on which the console also signs
// people in (sign_in.go) and runs routes for them (session.go). Metrics takes what
// the API port observes. The package reads a node through the interface Node;
// what changes something proposes commands as any client would.
package admin
