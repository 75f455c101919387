package policy_test

import (
	"errors"
	"strings"
	"testing"

	"holdfast.internal/policy"
)

func TestParseIdentityRefuses(t *testing.T) {
	for members, want := range map[string]string{
		`"Action":"*","Resource":"*","Principal":"*"`:    "must not have Principal",
		`"Action":"*","Resource":"*","NotPrincipal":"*"`: "must not have Principal",
		`"Action":"*"`:                          "either Resource",
		`"Action":"SendMessage","Resource":"*"`: "needs a prefix",
		`"Action":"*","Resource":"orders"`:      "must be an ARN",
		"\n,":                                   "line 2",
	} {
		_, err := policy.ParseIdentity(`{"Statement":{"Effect":"Deny",` + members + `}}`)
		if !errors.Is(err, policy.ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", members, err, want)
		}
	}
}

func TestBatchActionIsWarnedOf(t *testing.T) {
	d, err := policy.ParseIdentity(`{"Statement":{"Effect":"Allow","Action":["sqs:DeleteMessage","SQS:SendMessageBatch"],"Resource":"*"}}`)
	if err != nil {
		t.Fatal(err)
	}
	if got := d.Warnings(); len(got) != 1 || !strings.Contains(got[0], "sqs:SendMessage covers") {
		t.Errorf("warnings: %q", got)
	}
}
