package importer

import (
	"cmp"
	"testing"

	"holdfast.internal/internal/pure/arns"
)

func TestRenaming(t *testing.T) {
	r := newRenaming(arns.Scope{Region: "us-east-1"}, "us-east-1")
	const made = "arn:aws:sqs:eu-west-1:222222222222:q"
	if err := r.learn("111111111111", "one queue", made); err != nil {
		t.Fatal(err)
	}
	if r.learn("222222222222", "another queue", made) == nil {
		t.Error("two queues became one without an error")
	}
	for text, want := range map[string]string{ // an empty want means that the text is unchanged
		"arn:aws:sqs:us-east-1:111111111111:111111111111":   "arn:aws:sqs:eu-west-1:222222222222:111111111111",
		"arn:aws:sns:us-east-1:333333333333:t":              "arn:aws:sns:eu-west-1:333333333333:t",
		"arn:aws:*:*:111111111111:*":                        "arn:aws:*:*:222222222222:*",
		`["111111111111","arn:aws:iam::111111111111:root"]`: `["222222222222","arn:aws:iam::222222222222:root"]`,
		"arn:aws:sns:us-west-2:111111111111:t":              "",
		"arn:aws:lambda:us-east-1:111111111111:function:f":  "",
	} {
		if got, want := r.rename(text), cmp.Or(want, text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRenamingAcrossPartitions(t *testing.T) {
	r := newRenaming(arns.Scope{Partition: "aws-cn", Region: "cn-north-1"}, "us-gov-west-1")
	if err := r.learn("111111111111", "queue", "arn:aws-us-gov:sqs:us-gov-west-1:111111111111:q"); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{ // an empty want means that the text is unchanged
		"arn:aws-cn:sqs:cn-north-1:111111111111:q":     "arn:aws-us-gov:sqs:us-gov-west-1:111111111111:q",
		"arn:aws-cn:iam::111111111111:root":            "arn:aws-us-gov:iam::111111111111:root",
		"arn:aws-cn:sns:*":                             "arn:aws-us-gov:sns:*",
		`"sns.amazonaws.com.cn"`:                       `"sns.amazonaws.com"`,
		`"sns.cn-north-1.amazonaws.com.cn"`:            `"sns.cn-north-1.amazonaws.com"`,
		"arn:*:sns:*:111111111111:t":                   "",
		"arn:aws-cn:sns:cn-northwest-1:111111111111:t": "",
	} {
		if got, want := r.rename(text), cmp.Or(want, text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
