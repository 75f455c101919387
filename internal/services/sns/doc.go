// Package sns has no code. The SNS service is in these places, because released packages cannot move:
//
//   - sns, at the top of the module: the state machine, with filters, fan-out and the retry schedule.
//   - raftfsm (service_sns.go, sns_fields.go): its commands in the log.
//   - snsapi and snsmetrics, here: the AWS API and the CloudWatch metrics.
//   - internal/cluster/snsworker and cluster/courier: the leader's delivery worker. Package delivery makes one attempt.
//   - httpapi/admin (topic*.go, subscriptions.go, jobs.go): the admin routes and Prometheus metrics.
package sns
