package policy_test

import (
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

func TestMistypedStatementsAreWarnedOf(t *testing.T) {
	const (
		account = "111122223333"
		prefix  = "arn:aws-cn:sqs:cn-north-1:" + account + ":"
		queue   = prefix + "q"
		users   = "arn:aws-cn:iam::" + account + ":user/"
		roles   = "arn:aws-cn:iam::" + account + ":role/"
	)
	identities, _, invalid := iam.New().Apply(iam.Moment{DefaultAccount: account, Version: 5},
		iam.Update{Changes: []iam.Change{
			iam.CreateUser{Account: account, User: "app"}, iam.CreateRole{Account: account, Role: "worker", Path: "/team/", Trust: "{}"},
		}})
	if invalid != nil {
		t.Fatal(invalid)
	}
	deny := func(resources ...string) string {
		return `{"Effect":"Deny","Principal":"*","Action":"sqs:*","Resource":["` + strings.Join(resources, `","`) + `"]}`
	}
	with := func(old, replacement string) string { return strings.Replace(deny("*"), old, replacement, 1) }
	actions := func(list string) string { return with(`"sqs:*"`, "["+list+"]") }
	principal := func(arn string) string { return with(`"*"`, `{"AWS":"`+arn+`"}`) }
	when := func(operator, key, value string) string {
		return with("}", `,"Condition":{"`+operator+`":{"`+key+`":"`+value+`"}}}`)
	}
	allow := func(resource string) string { return strings.Replace(deny(resource), "Deny", "Allow", 1) }
	for _, c := range []struct{ on, statements, want string }{
		{"", deny("arn:aws:sqs:*:*:q"), "partition aws-cn"},
		{"", deny("arn:aws:sns:*"), "partition aws-cn"},
		{"", deny("arn:*:sqs:us-east-1:*:q"), "region cn-north-1"},
		{"", deny(queue, "arn:aws-cn:sqs:::other"), ":::other"},
		{"", deny(queue, "arn:aws:sqs:us-east-1:*:q"), ""},
		{"", deny("*", "arn:aws:s3:::b", "arn:*:sqs:*:*:a", "arn:aws-cn:sqs:*c", "arn:*:sqs:*d", "arn:aws-cn:sqs:${aws:RequestedRegion}:*:e"), ""},
		{"", allow("arn:aws:sqs:*:*:q"), ""},

		{"", actions(`"sq:SendMessage"`), "misspelled"},
		{"", actions(`"SSQ:*"`), "misspelled"},
		{"", actions(`"snss:Publish"`), "misspelled"},
		{"", actions(`"s3:*","kms:Decrypt","ses:*","sts:*","sms:*","ssm:*","es:*","iot:Publish","sq?:*","*"`), ""},

		{queue, deny("arn:aws-cn:sqs:::q"), "does not match " + queue},
		{queue, deny(queue + "/*"), "does not match " + queue},
		{queue, allow(queue) + "," + deny(prefix+"other"), "statement 2"},
		{queue, when("Bool", "aws:SecureTransport", "false") + "," + deny(prefix+"other"), "statement 2"},
		{queue, deny(prefix+"other") + "," + deny(queue), ""},
		{queue, deny(prefix+"other", prefix+"q*"), ""},
		{queue, allow(queue + "/SQSDefaultPolicy"), ""},
		{queue, with(`"Resource":["*"]`, `"NotResource":"`+prefix+`other"`), ""},

		{queue, principal(users + "App"), "does not match " + users + "app"},
		{queue, principal(users + "team/app"), "does not match " + users + "app"},
		{queue, principal("arn:aws:iam::" + account + ":root"), "does not match arn:aws-cn:"},
		{queue, principal(users + "app"), ""},
		{queue, principal(users + "later"), ""},
		{queue, principal(account), ""},
		{queue, principal(roles + "worker"), "does not match " + roles + "team/worker"},
		{queue, principal(roles + "team/worker"), ""},
		{queue, principal("arn:aws-cn:sts::" + account + ":assumed-role/worker/pod"), ""},
		{"", actions(`"sts:AssumeRole","iam:PassRole","lambda:InvokeFunction","lambda:InvokeFunctionUrl","logs:PutLogEvents"`), ""},
		{"", actions(`"lambda:InvokeFuntion"`), "no action"},

		{queue, when("StringEquals", "aws:SourceIp", "127.0.0.0/8"), "use IpAddress"},
		{queue, when("StringEquals", "aws:PrincipalArn", users+"*"), "use StringLike"},
		{queue, when("StringEquals", "aws:SourceIp", "127.0.0.1"), ""},
		{queue, when("StringLike", "aws:PrincipalArn", users+"*"), ""},
		{queue, when("ArnEquals", "aws:PrincipalArn", users+"*"), ""},
		{queue, when("StringEquals", "aws:ResourceTag/a", "*"), ""},
	} {
		d := parse(t, `{"Version":"2012-10-17","Statement":[`+c.statements+`]}`)
		at := policy.Placement{Scope: arns.Scope{Partition: "aws-cn", Region: "cn-north-1"}, Resource: c.on, Account: account, Identities: identities}
		got := append(d.Warnings(), d.WarningsAt(at)...)
		if len(got) != min(len(c.want), 1) || c.want != "" && !strings.Contains(got[0], c.want) {
			t.Errorf("%s: got %q, want %q", c.statements, got, c.want)
		}
	}
}
