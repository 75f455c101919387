package lambdaapi

import (
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// checkExecutionRole rejects a mapping whose function has a role that may not consume the queue. Terraform recognizes
// the beginning of the message, and retries while the role's policies are being attached.
//
// The caller needs the same permissions (see mayConsume), so a function's role never lets it read more than it can.
func checkExecutionRole(r *awsapi.Request, queue sqs.QueueKey, f *invocation.Function) error {
	var denial invocation.Denial
	if now := r.State.Now(); f.Created && r.Enforced() {
		r.ViewLocal(func(v raftfsm.View) {
			denial = new(invocation.Authorizer).Consume(v, now, f, queue, lambda.QueueActions)
		})
	}
	if denial.Denied() {
		return errInvalidParameter.With("The function execution role does not have permissions to call ReceiveMessage on SQS: " + denial.String())
	}
	return nil
}
