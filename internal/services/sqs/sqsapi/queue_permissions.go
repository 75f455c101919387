package sqsapi

import (
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var (
	accountIDs      = wire.List{JSON: "AWSAccountIds", Query: "AWSAccountId"}
	permittedAction = wire.List{JSON: "Actions", Query: "ActionName"}
)

func addPermission(r *request) error {
	queue := requestQueue(r)
	var p policy.Permission
	p.Label, _ = r.In.Text("Label")
	p.Accounts, _ = r.In.Texts(accountIDs)
	p.Actions, _ = r.In.Texts(permittedAction)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	actionsName := permittedAction.JSON
	if r.IsQuery() {
		actionsName = permittedAction.Query
	}
	if invalid := p.CheckForQueue(actionsName); invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	arn := queueARN(r, queue)
	return changePolicy(r, queue, func(old string) (string, *sqs.Error) { return policy.AddToQueue(old, arn, p) })
}

func removePermission(r *request) error {
	queue := requestQueue(r)
	label, _ := r.In.Text("Label")
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if label == "" {
		return invalidFor(r, queue, sqs.MissingParameterError("Label"))
	}
	return changePolicy(r, queue, func(old string) (string, *sqs.Error) { return policy.RemoveFromQueue(old, label) })
}

// changePolicy replaces the queue's policy with the result of change. The write is a compare-and-swap: if the policy
// was modified concurrently, change is called again with the new policy.
func changePolicy(r *request, queue sqs.QueueKey, change func(string) (string, *sqs.Error)) error {
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return err
	}
	c := sqs.ReplacePolicy{Queue: queue}
	for _, a := range found.Attributes {
		if a.Name == sqs.Policy {
			c.Old = a.Value
		}
	}
	for range awsapi.PolicyTries {
		var invalid *sqs.Error
		if c.New, invalid = change(c.Old); invalid != nil {
			return invalid
		}
		done, err := awsapi.Do[sqs.ReplacePolicyResult](r, c)
		if err != nil || done.Replaced {
			return err
		}
		c.Old = done.Policy
	}
	return sqs.Refuse(sqs.RequestThrottled, sqs.ReasonPolicyContended)
}
