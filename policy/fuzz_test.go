package policy_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

// FuzzDocuments covers what FuzzPolicy does not: identity policies, queue policy limits, edits, condition values and
// variables.
func FuzzDocuments(f *testing.F) {
	f.Add(`{"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"sqs:*","Resource":"arn:${aws:UserAgent, 'x'}*"}}`, "a*?", "a€b")
	f.Add(statement(`"Sid":"a \" b"`, `"Resource":"*"`), "2020-01-01T00:00:00+0000", "::ffff:1.2.3.4/120")
	f.Add(condition(`"IpAddress":{"aws:SourceIp":"10.0.0.0/8 "}`), "${a:key}", "arn:aws:*")
	printable := regexp.MustCompile(`^[^\x00-\x1f]{0,100}$`)
	f.Fuzz(func(t *testing.T, text, a, b string) {
		checkIdentityPolicy(t, text, a)
		checkQueueEdits(t, text, a)
		if utf8.ValidString(a) && utf8.ValidString(b) && printable.MatchString(a+b) {
			checkPatterns(t, a, b)
			checkSpaces(t, a, b)
		}
	})
}

// checkIdentityPolicy checks that a policy with no reported semantic changes decides as its legacy form does, and that
// an added Deny takes precedence.
func checkIdentityPolicy(t *testing.T, text, value string) {
	d, err := policy.ParseIdentity(text)
	if err != nil {
		if !errors.Is(err, policy.ErrMalformed) {
			t.Errorf("the error is %v", err)
		}
		return
	}
	if d.CheckValues(nil) != nil && d.Warnings() == nil {
		t.Error("an invalid value has no warning")
	}
	decide := func(policies ...*policy.Document) policy.Verdict {
		user := policy.Root(accountA)
		user.Name = "ann"
		for _, p := range policies {
			user.Policies = append(user.Policies, policy.Named{Document: p})
		}
		return policy.Decide(policy.Query{
			Caller: user, Action: "sqs:SendMessage", Resource: &policy.Resource{ARN: queue, Account: accountA},
			Facts: policy.Context{{Key: "aws:UserAgent", Value: value}},
		})
	}
	if current, legacy := decide(d), decide(d.Legacy()); current.Allowed() != legacy.Allowed() && !current.OverLimit && d.Changes(policy.Use{}) == nil {
		t.Errorf("%+v, but %+v as a legacy policy", current, legacy)
	}
	if deny := (&policy.Document{Statements: []policy.Statement{{Deny: true, Actions: []string{"*"}}}}); decide(d, deny).Allowed() {
		t.Error("a Deny is overridden")
	}
}

// checkQueueEdits checks that the size limit is exact, and that an edit leaves the other statements unchanged.
func checkQueueEdits(t *testing.T, text, label string) {
	var compact bytes.Buffer
	a, err := policy.QueueAttribute(text, accountA)
	if limit, ok := errors.AsType[*sqs.Error](err); ok && limit.Reason == sqs.ReasonPolicyTooLarge && len(text) < 100_000 &&
		json.Compact(&compact, []byte(text)) == nil && compact.Len() <= sqs.MaxPolicySize || len(a.Value) > sqs.MaxPolicySize {
		t.Fatalf("%d bytes are stored as %d: %v", compact.Len(), len(a.Value), err)
	}
	if err != nil || label == "" || !utf8.ValidString(label) {
		return
	}
	before := parse(t, a.Value)
	same := func(edited string, added int) {
		after := parse(t, edited)
		if len(after.Statements) != len(before.Statements)+added {
			t.Fatalf("%s became %s", a.Value, edited)
		}
		for i, s := range before.Statements {
			was, _ := json.Marshal(s)
			if is, _ := json.Marshal(after.Statements[i]); !bytes.Equal(was, is) {
				t.Fatalf("%s became %s", was, is)
			}
		}
	}
	same(policy.AdmitTopics(a.Value, queue, []string{label}), 1)
	added, refusal := policy.AddToQueue(a.Value, queue, policy.Permission{Label: label, Accounts: []string{accountB}, Actions: []string{"*"}})
	if refusal != nil {
		return
	}
	same(added, 1)
	removed, refusal := policy.RemoveFromQueue(added, label)
	if refusal != nil {
		t.Fatal(refusal)
	}
	same(removed, 0)
}

func comparingJSON(t *testing.T, operator, value string) *policy.Document {
	quoted, _ := json.Marshal(value)
	return parse(t, condition(`"`+operator+`":{"a:key":`+string(quoted)+`}`))
}

// checkPatterns checks that wildcard matching agrees with a regular expression, and that wildcards in a variable's
// value are literal.
func checkPatterns(t *testing.T, pattern, given string) {
	if !strings.Contains(pattern, "${") {
		expression := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(strings.ReplaceAll(pattern, `\`, "/")))
		want := regexp.MustCompile("^" + expression + "$").MatchString(given)
		if got := holds(comparingJSON(t, "StringLike", strings.ReplaceAll(pattern, `\`, "/")), given); got != want {
			t.Errorf("%q like %q: got %t", given, pattern, got)
		}
	}
	r := policy.Request{Action: "sqs:SendMessage", Context: policy.Context{{Key: "a:key", Value: given}, {Key: "a:other", Value: pattern}}}
	if got := comparingJSON(t, "StringLike", "${a:other}").Evaluate(r); (got == policy.Allow) != (given == pattern) {
		t.Errorf("%q like a variable with the value %q: got %d", given, pattern, got)
	}
}

func hasValidValues(d *policy.Document) bool {
	return !slices.ContainsFunc(d.Warnings(), func(w string) bool { return strings.Contains(w, "is not a valid value for") })
}

// checkSpaces checks that white space around a valid value has no effect, and that any two valid dates are comparable.
func checkSpaces(t *testing.T, value, given string) {
	if strings.Contains(value, "${") {
		return
	}
	for _, operator := range []string{"NumericLessThan", "DateLessThan", "Bool", "IpAddress", "ArnLike"} {
		plain, padded := comparingJSON(t, operator, value), comparingJSON(t, operator, " "+value+" ")
		valid := hasValidValues(plain)
		if valid != hasValidValues(padded) || valid && holds(plain, given) != holds(padded, given) {
			t.Errorf("%s: space around %q counts", operator, value)
		}
	}
	const now = "2026-01-01T00:00:00Z"
	if d := comparingJSON(t, "DateLessThan", value); hasValidValues(d) && holds(d, now) == holds(comparingJSON(t, "DateGreaterThanEquals", value), now) {
		t.Errorf("the date %q is valid and cannot be compared", value)
	}
}
