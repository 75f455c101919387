package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/policy"
)

// holds evaluates one condition for a request whose key has the given value.
func holds(d *policy.Document, given string) bool {
	return d.Evaluate(policy.Request{Action: "sqs:SendMessage", Context: policy.Context{{Key: "a:key", Value: given}}}) == policy.Allow
}

func comparing(operator, value string) string {
	return condition(fmt.Sprintf(`%q:{"a:key":%q}`, operator, value))
}

func TestUnambiguousSpellingsMatch(t *testing.T) {
	const noon = "2020-01-01T12:00:00Z"
	for _, c := range []struct{ operator, value, matching, other string }{
		{"DateEquals", "2020-01-01T12:00:00+0000", noon, "2020-01-01T12:00:01Z"},
		{"DateEquals", "2020-01-01T13:30:00.000+0130", noon, "2020-01-01T13:30:00Z"},
		{"DateEquals", "2020-01-01T07:00-05", noon, "2020-01-01T07:00:00Z"},
		{"DateEquals", "2020-01-01 12:00:00z", noon, "2020-01-01T00:00:00Z"},
		{"DateEquals", "20200101T120000Z", noon, "2020-01-02T12:00:00Z"},
		{"DateEquals", " 1577880000", noon, "2020-01-02T12:00:00Z"},
		{"IpAddress", "127.0.0.0/8 ", "127.0.0.1", "128.0.0.1"},
		{"IpAddress", "\t::1", "::1", "::2"},
		{"IpAddress", "::ffff:10.0.0.0/104", "10.1.2.3", "11.1.2.3"},
		{"NumericEquals", "10 ", "10", "11"},
		{"Bool", " True", "true", "false"},
		{"ArnEquals", topic + "\n", topic, topic + "2"},
		{"ArnLike", "arn:aws:sns:*", topic, queue},
	} {
		d := parse(t, comparing(c.operator, c.value))
		if !holds(d, c.matching) || holds(d, c.other) || d.CheckValues(nil) != nil || d.Warnings() != nil {
			t.Errorf("%+v: matches %t and %t; %v %q", c, holds(d, c.matching), holds(d, c.other), d.CheckValues(nil), d.Warnings())
		}
		if holds(d.Legacy(), c.matching) {
			t.Errorf("%+v matches in a legacy policy", c)
		}
	}
	if holds(parse(t, comparing("StringEquals", "a ")), "a") {
		t.Error("a space in a string does not count")
	}
}

func TestInvalidValuesAreNamed(t *testing.T) {
	for operator, values := range map[string][]string{
		"DateLessThan":              {"2020-01-01T00:00:00", "01/02/2020", "2020-13-01", "20200101", "1577880000000", "tomorrow", ""},
		"NotIpAddress":              {"127.0.0.0/33", "127.0.0", "010.0.0.1", "10.0.0.0/8,11.0.0.0/8", "*"},
		"ForAnyValue:NumericEquals": {"1,000", "NaN", "inf", "ten"},
		"BoolIfExists":              {"yes", "1"},
		"Null":                      {"no"},
		"ArnNotLike":                {"orders", "111111111111", "arn:aws:sns:us-east-1:orders", "urn:aws:sns:r:1:t"},
	} {
		for _, value := range values {
			d := parse(t, comparing(operator, value))
			want := fmt.Sprintf("statement 1: %q is not a valid value for %s", value, operator)
			if got := d.Warnings(); len(got) != 1 || !strings.HasPrefix(got[0], want) {
				t.Errorf("warnings %q, want %s", got, want)
			}
			if err := d.CheckValues(nil); err != nil {
				t.Errorf("an Allow is rejected: %v", err)
			}
		}
	}
}

func TestOnlyADenyThatMatchesNoValueIsRejected(t *testing.T) {
	deny := func(conditions string) *policy.Document {
		return parse(t, statement(`"Effect":"Deny"`, `"Condition":{`+conditions+`}`))
	}
	for conditions, named := range map[string]string{
		`"ArnEquals":{"a:key":"orders"}`:                            "orders",
		`"IpAddress":{"a:key":["10.0.0.0/33","10.0"]}`:              "10.0.0.0/33",
		`"BoolIfExists":{"a:key":"no"}`:                             "no",
		`"Bool":{"a:key":"true"},"NumericEquals":{"a:count":"ten"}`: "ten",
		`"IpAddress":{"a:key":["10.0.0.0/33","10.0.0.0/8"]}`:        "",
		`"ArnNotEquals":{"a:key":"orders"}`:                         "",
		`"Null":{"a:key":"no"}`:                                     "",
	} {
		d := deny(conditions)
		err := d.CheckValues(deny(`"ArnEquals":{"a:key":"other"}`))
		if (err != nil) != (named != "") || err != nil && !strings.HasPrefix(err.Error(), fmt.Sprintf("statement 1: %q is not a valid value", named)) {
			t.Errorf("%s: got %v, want %q to be named", conditions, err, named)
		}
		if d.Warnings() == nil {
			t.Errorf("%s has no warning", conditions)
		}
		if err := d.CheckValues(d); err != nil {
			t.Errorf("%s cannot be set again: %v", conditions, err)
		}
	}
}

func TestWarningsNameWhatCannotMatch(t *testing.T) {
	for text, want := range map[string]string{
		statement(`"Action":"sqs:SendMesage"`):                                      `no action "sqs:SendMesage"`,
		statement(`"NotAction":"SNS:Pubish*"`):                                      `no action "SNS:Pubish*"`,
		statement(`"Action":" sqs:*"`):                                              `no action " sqs:*"`,
		statement(`"Action":"lambda:ListEventSourceMapping"`):                       `no action "lambda:ListEventSourceMapping"`,
		statement(`"Action":"lamda:*"`):                                             "misspelled",
		condition(`"ArnLike":{"lambda:FunctionName":"*"}`):                          `no condition key "lambda:FunctionName"`,
		statement(`"Resource":"arn:aws:sqs:q"`):                                     "is not an ARN",
		statement(`"Principal":{"Service":"sns.amazonaws.com "}`):                   `no principal "sns.amazonaws.com "`,
		statement(`"Principal":{"Service":"*"}`):                                    `no principal "*"`,
		statement(`"Principal":{"AWS":"arn:aws:iam::111122223333:root "}`):          "no principal",
		statement(`"Resource":"https://sqs/q"`):                                     "is not an ARN",
		condition(`"IpAddress":{"aws:SourceIPAddress":"::1"}`):                      `no condition key "aws:SourceIPAddress"`,
		statement(`"Resource":"arn:${aws:user}"`):                                   "not a condition key",
		statement(`"Resource":"arn:${aws:username"`):                                "not a condition key",
		strings.Replace(statement(`"Resource":"${aws:userid}"`), "2012", "2008", 1): `needs "Version"`,

		statement(`"Action":["SQS:send*","sns:Publish","s3:Anything","*","holdfast:Read"]`, `"Resource":"arn:${aws:username}${*}"`):    "",
		statement(`"Action":["lambda:*","Lambda:listtags","lambda:ListTag*","lambda:InvokeFunction","lambda:GetFunctionConcurrency"]`): "",
		condition(`"ArnLike":{"lambda:FunctionArn":"*","lambda:SourceFunctionArn":"*"}`):                                               "",
		condition(`"ArnLike":{"AWS:sourcearn":"${aws:PrincipalTag/a, 'b'}"},"Null":{"aws:PrincipalOrgID":true,"s3:prefix":false}`):     "",
	} {
		got := parse(t, text).Warnings()
		if len(got) != min(len(want), 1) || want != "" && !strings.Contains(got[0], want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestVariableWithoutValueMatchesNothing(t *testing.T) {
	const values = `{"a:key":["${aws:PrincipalTag/team}","shared"]}`
	for _, c := range []struct {
		effect, operator, given string
		current, legacy         policy.Decision
	}{
		{"Allow", "StringEquals", "shared", policy.Allow, policy.NoMatch},
		{"Allow", "StringEquals", "", policy.NoMatch, policy.NoMatch},
		{"Allow", "StringNotEquals", "other", policy.Allow, policy.NoMatch},
		{"Deny", "StringEquals", "other", policy.NoMatch, policy.Deny},
		{"Deny", "StringNotLike", "other", policy.Deny, policy.Deny},
		{"Deny", "StringNotLike", "shared", policy.NoMatch, policy.Deny},
	} {
		d := parse(t, statement(`"Effect":"`+c.effect+`"`, `"Condition":{"`+c.operator+`":`+values+`}`))
		r := policy.Request{Action: "sqs:SendMessage", Context: policy.Context{{Key: "a:key", Value: c.given}}}
		if current, legacy := d.Evaluate(r), d.Legacy().Evaluate(r); current != c.current || legacy != c.legacy {
			t.Errorf("%+v: got %d and %d", c, current, legacy)
		}
	}
}
