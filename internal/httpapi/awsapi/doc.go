// Package awsapi implements what the AWS APIs of all services share: routing, authentication, authorization, retries,
// errors, auditing and memory budgets. Package httpapi passes it the requests. Each service is a [Service] listed in
// [Config]; see sqsapi for an example.
//
// A request passes through these stages:
//
//  1. Routing (route.go) finds the service, the [Format] and the [Action]: by Service.Claim, else by X-Amz-Target, else
//     by the parameters of the Query protocol.
//  2. Authentication (authenticate.go, session.go). A wrong signature is reported before an unknown action.
//  3. The cross-origin check (cross_origin.go) and the rate limits (quotas.go, unsigned_rate.go).
//  4. Authorization by the action's [Rule], if access is enforced.
//  5. The action reads Request.In, sends commands with [Do] and writes Request.Out, independently of the format. Do
//     fails for a command on a resource that the rule did not authorize. A request that was authorized against stale
//     state restarts at stage 2 (freshness.go).
//  6. An error is converted to the service's error code and format (errors.go), and the audit event is recorded.
//     A request for a service that Holdfast lacks fails with an error in that service's protocol (unsupported.go).
//
// A command must not refer to the HTTP server's memory, which is reused for the next request. The buffers of message
// bodies (Request.Buffer) are reused too, so the Broker copies the bodies.
package awsapi
