package policy_test

import (
	"strings"
	"testing"

	"holdfast.internal/policy"
)

// TestLabelStaysText adds and removes a permission whose label JSON must escape.
func TestLabelStaysText(t *testing.T) {
	const before = `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"SNS:Publish"}],"Id":"\u0041"}`
	p := policy.Permission{Label: "\"\\\n\r\t\b<ä\u2028", Accounts: []string{"*"}, Actions: []string{"Publish"}}
	added, err := policy.AddToTopic(before, "arn:aws:sns:us-east-1:000000000000:t", p)
	if want := `"Sid":"\"\\\n\r\t\u0008<ä` + "\u2028" + `",`; err != nil || !strings.Contains(added, want) {
		t.Fatalf("got %s, %v, want it to hold %s", added, err, want)
	}
	if after, err := policy.RemoveFromTopic(added, p.Label); err != nil || after != before {
		t.Errorf("got %s, %v, want %s", after, err, before)
	}
}

func TestEmptyLabelNamesNoStatement(t *testing.T) {
	const text = `{"Statement":[{"Effect":"Deny","Principal":"*","Action":"SNS:Publish"}]}`
	if after, err := policy.RemoveFromTopic(text, ""); err != nil || after != text {
		t.Errorf("got %s, %v", after, err)
	}
}
