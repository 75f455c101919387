package iam

import "strings"

// BuiltInAccount stands in the ARNs of the policies that every account has.
const BuiltInAccount = "aws"

// builtIn are AWS's managed policies of the same names, as far as they concern the services
// here. Apply knows their names, so another one needs a new state version.
var builtIn = table[*Policy]{
	allowing("AdministratorAccess", "ANPABUILTINADMINISTRA", "*"),
	allowing("AmazonSNSFullAccess", "ANPABUILTINSNSFULLACC", "sns:*"),
	allowing("AmazonSNSReadOnlyAccess", "ANPABUILTINSNSREADONL", "sns:Get*", "sns:List*", "sns:CheckIfPhoneNumberIsOptedOut"),
	allowing("AmazonSQSFullAccess", "ANPABUILTINSQSFULLACC", "sqs:*"),
	allowing("AmazonSQSReadOnlyAccess", "ANPABUILTINSQSREADONL", "sqs:GetQueueAttributes", "sqs:GetQueueUrl",
		"sqs:ListDeadLetterSourceQueues", "sqs:ListQueues", "sqs:ListMessageMoveTasks", "sqs:ListQueueTags"),
}

// BuiltInPolicies are in the order of their names. Nobody may change them.
func BuiltInPolicies() []*Policy { return builtIn }

func allowing(name, id string, actions ...string) *Policy {
	document := `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["` + strings.Join(actions, `","`) + `"],"Resource":"*"}]}`
	return &Policy{Account: BuiltInAccount, Name: name, Path: "/", ID: id, Document: document, Version: 1}
}
