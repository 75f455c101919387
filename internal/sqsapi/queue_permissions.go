package httpapi

import (
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var (
	accountIDs      = wire.List{JSON: "AWSAccountIds", Query: "AWSAccountId"}
	permittedAction = wire.List{JSON: "Actions", Query: "ActionName"}
)

func addPermission(r *request) error {
	queue := r.queue()
	var p policy.Permission
	p.Label, _ = r.in.Text("Label")
	p.Accounts, _ = r.in.Texts(accountIDs)
	p.Actions, _ = r.in.Texts(permittedAction)
	if err := r.check(queue); err != nil {
		return err
	}
	actionsName := permittedAction.JSON
	if r.protocol == queryProtocol {
		actionsName = permittedAction.Query
	}
	if invalid := p.CheckForQueue(actionsName); invalid != nil {
		return r.invalid(queue, invalid)
	}
	arn := r.queueARN(queue)
	return r.changePolicy(queue, func(old string) (string, *sqs.Error) { return policy.AddToQueue(old, arn, p) })
}

func removePermission(r *request) error {
	queue := r.queue()
	label, _ := r.in.Text("Label")
	if err := r.check(queue); err != nil {
		return err
	}
	if label == "" {
		return r.invalid(queue, sqs.MissingParameterError("Label"))
	}
	return r.changePolicy(queue, func(old string) (string, *sqs.Error) { return policy.RemoveFromQueue(old, label) })
}

// policyTries is how often a policy is changed anew because somebody else has
// changed it meanwhile.
const policyTries = 8

// changePolicy replaces the queue's policy by what change makes of it. The new
// one counts only if nobody has changed the old one meanwhile; else it is made
// again.
func (r *request) changePolicy(queue sqs.QueueKey, change func(string) (string, *sqs.Error)) error {
	found, err := do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return err
	}
	c := sqs.ReplacePolicy{Queue: queue}
	for _, a := range found.Attributes {
		if a.Name == sqs.Policy {
			c.Old = a.Value
		}
	}
	for range policyTries {
		var invalid *sqs.Error
		if c.New, invalid = change(c.Old); invalid != nil {
			return invalid
		}
		done, err := do[sqs.ReplacePolicyResult](r, c)
		if err != nil || done.Replaced {
			return err
		}
		c.Old = done.Policy
	}
	return sqs.Refuse(sqs.RequestThrottled, sqs.ReasonPolicyContended)
}
