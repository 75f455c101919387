// Package sqs has no code. The SQS service is in five places, because released packages cannot move:
//
//   - sqs, at the top of the module: the state machine.
//   - raftfsm (service_sqs.go, sqs_fields.go): its commands in the log, which use unexported parts of Machine.
//   - sqsapi, here: the AWS API. msgattr has the system attributes of a received message, and sqsdraft
//     validates a message to send.
//   - httpapi/admin (queue*.go, messages.go): the admin routes and Prometheus metrics.
//   - sqsmetrics, here: the CloudWatch metrics.
package sqs
