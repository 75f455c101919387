package importer

import (
	"cmp"
	"testing"
)

func TestRenaming(t *testing.T) {
	r := newRenaming("us-east-1", "us-east-1")
	const made = "arn:aws:sqs:eu-west-1:222222222222:q"
	if err := r.learn("111111111111", "one queue", made); err != nil {
		t.Fatal(err)
	}
	if r.learn("222222222222", "another queue", made) == nil {
		t.Error("two queues became one without an error")
	}
	for text, want := range map[string]string{ // empty: unchanged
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
