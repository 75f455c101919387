package httpapi_test

import (
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
	"holdfast.internal/sqs"
)

const (
	savedFilter = "{\n  \"store\": [\"Köln\"],\n  \"price\": [1000.5, true]\n}\n"
	savedPolicy = `{
  "Id": "Köln",
  "Statement": {"Effect": "Allow", "Principal": "*", "Action": "sqs:SendMessage", "Resource": "*",
    "Condition": {"Bool": {"aws:SecureTransport": true}, "NumericGreaterThan": {"aws:EpochTime": 1000.5}}}
}
`
)

func replacing(pairs ...string) func(string) string { return strings.NewReplacer(pairs...).Replace }

func prefixing(prefix string) func(string) string {
	return func(text string) string { return prefix + text }
}

// savedForms lists ways in which editors and spreadsheets alter a policy when saving it. A form with no expected
// reasons must parse as the original policy.
var savedForms = []struct {
	name                     string
	save                     func(string) string
	filterReason, filterLine string // expected in the response for a filter policy
	queueReason              string // expected in the error for a queue policy
}{
	{name: "CRLF", save: replacing("\n", "\r\n")},
	{name: "CR", save: replacing("\n", "\r")},
	{name: "tabs", save: replacing("  ", "\t")},
	{name: "blank lines", save: replacing("\n", " \n \r\n")},
	{name: "minified", save: replacing("\n", "", " ", "")},
	{"byte order mark", prefixing("\uFEFF"), "Unrecognized token", "1", "line 1: byte order mark"},
	{"comment", prefixing("// ours\n"), "(code 47)", "1", "line 1: invalid character '/'"},
	{"fence", prefixing("```json\n"), "(code 96)", "1", "line 1: invalid character '`'"},
	{"no-break spaces", replacing("  ", "\u00A0"), "(code 160)", "2", "line 2: invalid character"},
	{"curly quotes", replacing(`"`, "”"), "(code 8221)", "2", "line 2: invalid character"},
	{"doubled quotes", replacing(`"`, `""`), "expecting a colon", "2", "line 2: invalid character 'I'"},
	{"trailing comma", replacing("\n}", ",\n}"), "(code 125)", "4", "line 5: invalid character '}'"},
	{"TRUE", replacing("true", "TRUE"), "TRUE", "3", "line 4: invalid character 'T'"},
	{"NaN", replacing("1000.5", "NaN"), "NaN", "3", "line 4: invalid character 'N'"},
	{"thousands", replacing("1000.5", "1,000.5"), "Leading zeroes", "3", "line 4: invalid character '0'"},
}

func TestSavedFilterPolicies(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	subscribe := func(filter string) response {
		return e.sns("Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q&TopicArn=" + ordersARN +
			"&Attributes.entry.1.key=FilterPolicy&Attributes.entry.1.value=" + url.QueryEscape(filter))
	}
	subscribe(savedFilter)
	for _, form := range savedForms {
		r := subscribe(form.save(savedFilter))
		switch {
		case form.filterReason == "":
			if r.status != 200 {
				t.Errorf("%s: got %s, want the same subscription", form.name, r.body)
			}
		case !strings.Contains(r.body, form.filterReason) || !strings.Contains(r.body, "line: "+form.filterLine+","):
			t.Errorf("%s: got %s, want %s in line %s", form.name, r.body, form.filterReason, form.filterLine)
		}
	}
}

func TestSavedQueuePolicies(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	create := func(policy string) response {
		return e.query("Action=CreateQueue&QueueName=q&Attribute.1.Name=Policy&Attribute.1.Value=" + url.QueryEscape(policy))
	}
	refused := func(policy, reason string) {
		t.Helper()
		r, _ := e.setAttribute(sqs.Policy, policy)
		if got := r.errorText(t); !strings.HasPrefix(got, invalidPolicy) || !strings.Contains(got, reason) {
			t.Errorf("got %s, want the reason %s", got, reason)
		}
	}
	create(savedPolicy)
	for _, form := range savedForms {
		if form.queueReason != "" {
			refused(form.save(savedPolicy), form.queueReason)
		} else if r := create(form.save(savedPolicy)); r.status != 200 {
			t.Errorf("%s: got %s, want the same queue", form.name, r.body)
		}
	}
	for reason, edit := range map[string]func(string) string{
		"statement 1: malformed access policy: Effect must be": replacing("Allow", "allow "),
		"Version must be":                      replacing(`"Id"`, `"Version": "17.10.2012", "Id"`),
		`unknown element "remarks"`:            replacing("Id", "remarks"),
		`unknown condition operator "Boolean"`: replacing("Bool", "Boolean"),
		`no such principal: "1.11122E+11"`:     replacing(`"Principal": "*"`, `"Principal": {"AWS": "1.11122E+11"}`),
		`"SendMessage" is not an SQS action`:   replacing("sqs:", ""),
	} {
		refused(edit(savedPolicy), reason)
	}
}

func TestPoliciesInOtherEncodings(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	for name, save := range map[string]func(string) string{
		"Windows-1252": replacing("ö", "\xf6"),
		"UTF-16": func(text string) string {
			wide := []byte{0xFF, 0xFE}
			for _, r := range text {
				wide = append(wide, byte(r), byte(r>>8))
			}
			return string(wide)
		},
	} {
		for _, r := range []response{
			e.query("Action=CreateQueue&QueueName=q&Attribute.1.Name=Policy&Attribute.1.Value=" + url.QueryEscape(save(savedPolicy))),
			e.sns("Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q&TopicArn=" + ordersARN +
				"&Attributes.entry.1.key=FilterPolicy&Attributes.entry.1.value=" + url.QueryEscape(save(savedFilter))),
		} {
			if r.status/100 != 4 || !strings.Contains(r.body, "UTF-8") {
				t.Errorf("%s: got %d %s, want a refusal that names UTF-8", name, r.status, r.body)
			}
		}
	}
}
