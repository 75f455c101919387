package iam

import "strings"

// BuiltInAccount stands in the ARNs of the policies that every account has.
const BuiltInAccount = "aws"

// builtIn are AWS's managed policies of the same names, as far as they concern the services
// here. Apply knows their names, so another one needs a new state version.
var builtIn = table[*Policy]{
	allowing("AdministratorAccess", "ANPABUILTINADMINISTRA", "*"),
	allowing("AmazonEventBridgeFullAccess", "ANPABUILTINEVBFULLACC", "events:*", "scheduler:*"),
	allowing("AmazonEventBridgeReadOnlyAccess", "ANPABUILTINEVBREADONL", "events:Describe*", "events:List*", "events:TestEventPattern",
		"scheduler:Get*", "scheduler:List*"),
	allowing("AmazonEventBridgeSchedulerFullAccess", "ANPABUILTINSCHFULLACC", "scheduler:*"),
	allowing("AmazonEventBridgeSchedulerReadOnlyAccess", "ANPABUILTINSCHREADONL", "scheduler:Get*", "scheduler:List*"),
	allowing("AmazonSNSFullAccess", "ANPABUILTINSNSFULLACC", "sns:*"),
	allowing("AmazonSNSReadOnlyAccess", "ANPABUILTINSNSREADONL", "sns:Get*", "sns:List*", "sns:CheckIfPhoneNumberIsOptedOut"),
	allowing("AmazonSQSFullAccess", "ANPABUILTINSQSFULLACC", "sqs:*"),
	allowing("AmazonSQSReadOnlyAccess", "ANPABUILTINSQSREADONL", "sqs:GetQueueAttributes", "sqs:GetQueueUrl",
		"sqs:ListDeadLetterSourceQueues", "sqs:ListQueues", "sqs:ListMessageMoveTasks", "sqs:ListQueueTags"),
}

// BuiltInPolicies are in the order of their names. Nobody may change them.
func BuiltInPolicies() []*Policy { return builtIn }

// eventBridgeVersion is the state version that introduced the built-in policies of EventBridge.
const eventBridgeVersion = 5

// Policy is State.Policy without the built-in policies that the state version does not have yet.
func (d *draft) Policy(account, name string) *Policy {
	p := d.State.Policy(account, name)
	if p != nil && p.Account == BuiltInAccount && d.at.Version < eventBridgeVersion && strings.HasPrefix(p.Name, "AmazonEventBridge") {
		return nil
	}
	return p
}

func allowing(name, id string, actions ...string) *Policy {
	document := `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["` + strings.Join(actions, `","`) + `"],"Resource":"*"}]}`
	return &Policy{Account: BuiltInAccount, Name: name, Path: "/", ID: id, Document: document, Version: 1}
}
