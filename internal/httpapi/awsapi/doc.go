// Package awsapi is what the AWS APIs of all services have in common: routing, authentication,
// authorization, retries, errors, audit and memory budgets. Package httpapi hands it the requests.
// A service is a [Service] in the list of [Config]; sqsapi is the model.
//
// A request passes through these stages:
//
//  1. Routing (route.go) finds the service, the [Format] and the [Action]: by Service.Claim, else by
//     X-Amz-Target, else by the parameters of the Query protocol.
//  2. Authentication (authenticate.go). A wrong signature is reported before an unknown action.
//  3. The check against web pages (cross_origin.go) and the rate limits (quotas.go, unsigned_rate.go).
//  4. While access is enforced, the action's [Rule].
//  5. The action reads Request.In, sends commands with [Do] and writes Request.Out, the same in every
//     format. Do fails for a command about a resource that the rule did not authorize. A request that was
//     authorized on an outdated state starts again at stage 2 (freshness.go).
//  6. An error is put in the service's codes and document (errors.go), and the audit log gets its event.
//
// No command may refer to memory of the HTTP server, which is reused for the next request. So is
// that of the bodies beside it (Request.Buffer), so the Broker copies them.
package awsapi
