// Package admin serves a node's operator API on a separate port: status, findings (detected problems), metrics, queues,
// topics and their pending deliveries, settings, identities and profiles.
//
// Each route (routes.go) has an authorization rule (rules.go), which is checked against the caller (gate.go) before the
// handler runs. A handler that lists resources across accounts filters them with caller.sees. docs/admin-port.md is the
// operator's guide.
//
// Services add their routes, metrics and findings through internal/httpapi/adminapi. Those of SQS, SNS and IAM are
// registered in services.go.
//
// New returns a Port, an http.Handler that the console also uses to sign users in (sign_in.go) and to run routes on
// their behalf (session.go). Metrics collects the API port's request metrics. The package reads a node through the Node
// interface, and makes changes by proposing commands like any other client.
package admin
