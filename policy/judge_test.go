package policy_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
)

// The judge is a reference evaluator that shares no code with the real one. It works on the rules from which the JSON
// is generated, examines every statement, and keeps the whole request context in a map.

type rule struct {
	deny, notPrincipal, notAction, notResource bool
	variables, legacy                          bool
	principals, actions, resources             []string
	clauses                                    []clause
}

type clause struct {
	set, operator, suffix, key string
	values                     []string
}

type trial struct {
	policy.Query
	identity [][]rule
	resource []rule
	context  map[string][]string
}

// Private-use runes stand for the wildcards * and ?, to distinguish them from literal characters in variable values.
const anyText, anyOne = '\uE000', '\uE001'

var wildcards = strings.NewReplacer("*", string(anyText), "?", string(anyOne))

func glob(text, pattern []rune) bool {
	switch {
	case len(pattern) == 0:
		return len(text) == 0
	case pattern[0] == anyText:
		return glob(text, pattern[1:]) || len(text) > 0 && glob(text[1:], pattern)
	}
	return len(text) > 0 && (pattern[0] == anyOne || pattern[0] == text[0]) && glob(text[1:], pattern[1:])
}

func (c *trial) expand(r rule, text string, pattern bool) (string, bool) {
	if pattern {
		text = wildcards.Replace(text)
	}
	from, to := strings.Index(text, "${"), strings.Index(text, "}")
	if !r.variables || from < 0 {
		return text, true
	}
	parts := strings.Split(text[from+2:to], ", ")
	values := c.context[strings.ToLower(parts[0])]
	if len(values) != 1 && len(parts) == 2 {
		values = []string{strings.ReplaceAll(parts[1], "'", "")}
	}
	if len(values) != 1 {
		return "", false
	}
	return text[:from] + values[0] + text[to+1:], true
}

func compare(operator, given, wanted string) bool {
	switch operator {
	case "StringEquals", "Bool":
		return given == wanted
	case "StringEqualsIgnoreCase":
		return strings.EqualFold(given, wanted)
	case "StringLike":
		return glob([]rune(given), []rune(wanted))
	case "ArnLike":
		return slices.EqualFunc(strings.Split(given, ":"), strings.Split(wanted, ":"), func(g, w string) bool { return compare("StringLike", g, w) })
	case "IpAddress":
		_, block, _ := net.ParseCIDR(wanted)
		return block.Contains(net.ParseIP(given))
	}
	g, w := number(given), number(wanted)
	return g == w && strings.HasSuffix(operator, "Equals") || g < w && strings.Contains(operator, "Less") || g > w && strings.Contains(operator, "Greater")
}

func number(text string) int64 {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.Unix()
	}
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func (c *trial) satisfies(r rule, cl clause) bool {
	given, operator := c.context[strings.ToLower(cl.key)], strings.Replace(cl.operator, "Not", "", 1)
	if operator == "Null" {
		return slices.Contains(cl.values, strconv.FormatBool(len(given) == 0))
	}
	found := map[int]bool{}
	for _, text := range cl.values {
		wanted, known := c.expand(r, text, strings.HasSuffix(operator, "Like"))
		if !known && r.legacy {
			return r.deny
		}
		for i := range given {
			if known && compare(operator, given[i], wanted) {
				found[i] = true
			}
		}
	}
	negated, fitting := operator != cl.operator, len(found)
	if negated {
		fitting = len(given) - len(found)
	}
	switch {
	case len(given) == 0 && cl.suffix != "":
		return true
	case cl.set == "ForAllValues:":
		return fitting == len(given)
	case cl.set == "ForAnyValue:":
		return fitting > 0
	}
	return (len(found) > 0) != negated
}

func (c *trial) matches(r rule) bool {
	var action, resource, doubt bool
	for _, a := range r.actions {
		action = action || compare("StringLike", strings.ToUpper(c.Action), wildcards.Replace(strings.ToUpper(a)))
	}
	for _, text := range r.resources {
		pattern, known := c.expand(r, text, true)
		doubt = doubt || !known
		resource = resource || known && compare("StringLike", c.Resource.ARN, pattern)
	}
	ok := resource != r.notResource
	if doubt && !resource && r.legacy {
		ok = r.deny
	}
	for _, cl := range r.clauses {
		ok = ok && c.satisfies(r, cl)
	}
	return ok && action != r.notAction
}

// judged records, for each action in the random cases, whether it can be granted to others (shared) and whether the
// root user retains it (kept).
var judged = map[string]struct{ shared, kept bool }{
	"sqs:SendMessage": {shared: true}, "sqs:GetQueueAttributes": {true, true}, "sqs:DeleteQueue": {kept: true},
	"sqs:TagQueue": {}, "sns:Publish": {shared: true}, "sns:Unsubscribe": {},
}

func (c *trial) judge() policy.Verdict {
	who := c.Caller
	user, nobody, same := who.Name != "", who.Account == "", who.Account == c.Resource.Account
	root := !user && !nobody
	said := map[policy.Reason]policy.Verdict{}
	say := func(reason policy.Reason, name string, i int) {
		if _, ok := said[reason]; !ok {
			said[reason] = policy.Verdict{Reason: reason, Policy: name, Statement: i + 1, Sid: fmt.Sprint("s", i)}
		}
	}
	for p, rules := range c.identity {
		for i, r := range rules {
			if c.matches(r) {
				say(map[bool]policy.Reason{true: policy.IdentityDeny, false: policy.IdentityAllow}[r.deny], fmt.Sprint("p", p), i)
			}
		}
	}
	for i, r := range c.resource {
		has := func(name string) bool { return slices.Contains(r.principals, name) }
		account := has(who.Account) || has("arn:aws:iam::"+who.Account+":root")
		switch {
		case c.Entitled || !c.matches(r):
		case r.notPrincipal && (has("*") || root && account || user && account && has(who.ARN)):
		case r.notPrincipal, r.deny && (has("*") || account || has(who.ARN) || user && has("arn:aws:iam::"+who.Account+":user/*")):
			say(policy.ResourceDeny, "", i)
		case r.deny, !same && !judged[c.Action].shared:
		case has("*"), has(who.ARN), account && !same:
			say(policy.ResourceAllow, "", i)
		}
	}
	has := func(reason policy.Reason) bool { _, ok := said[reason]; return ok }
	switch {
	case root && (c.Entitled || same && (judged[c.Action].kept || !has(policy.ResourceDeny))):
		return policy.Verdict{Reason: policy.RootAllow}
	case has(policy.IdentityDeny):
		return said[policy.IdentityDeny]
	case has(policy.ResourceDeny):
		return said[policy.ResourceDeny]
	case has(policy.IdentityAllow) && (same || c.Entitled || has(policy.ResourceAllow)):
		return said[policy.IdentityAllow]
	case has(policy.ResourceAllow) && (same || !user):
		return said[policy.ResourceAllow]
	case c.Entitled, user && !has(policy.IdentityAllow):
		return policy.Verdict{Reason: policy.NoIdentityAllow}
	}
	return policy.Verdict{Reason: policy.NoResourceAllow}
}

// dice generates random cases from a small vocabulary, so that policies and requests often match.
type dice struct{ *rand.Rand }

const accountA, accountB = "111111111111", "222222222222"

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d dice) one(choices string) string {
	all := strings.Split(choices, "|")
	return all[d.IntN(len(all))]
}

func (d dice) some(least, most int, choices string) (texts []string) {
	for range least + d.IntN(most-least+1) {
		texts = append(texts, d.one(choices))
	}
	return texts
}

const (
	words   = "ann|bob|Ann|*|a?n|€ab"
	moments = "2026-01-01T00:00:00Z|2026-01-01T01:00:00+01:00|2027-01-01T00:00:00Z"
	orders  = "Equals|NotEquals|LessThan|LessThanEquals|GreaterThan|GreaterThanEquals"
	keys    = "aws:username|AWS:UserName|aws:userid|aws:PrincipalTag/team|aws:ResourceTag/Team|aws:TagKeys|" +
		"aws:PrincipalType|aws:PrincipalAccount|aws:ResourceAccount|aws:SourceOwner"
)

func (d dice) clause() clause {
	c := clause{set: d.one("||ForAnyValue:|ForAllValues:"), suffix: d.one("||IfExists")}
	var values string
	switch d.IntN(10) {
	case 0:
		c, values = clause{operator: "Null", key: d.one(keys)}, "true|false"
	case 1:
		c.operator, c.key, values = "Bool", "aws:SecureTransport", "true|false"
	case 2:
		c.operator, c.key, values = d.one("IpAddress|NotIpAddress"), "aws:SourceIp", "10.0.0.0/8|10.1.1.1/32|2001:db8::/32"
	case 3:
		c.operator, c.key, values = "Numeric"+d.one(orders), "aws:EpochTime", "9|10|11"
	case 4:
		c.operator, c.key, values = "Date"+d.one(orders), "aws:CurrentTime", moments
	case 5:
		c.operator, c.key, values = d.one("ArnLike|ArnNotLike"), "aws:PrincipalArn", "arn:aws:iam::*:root|arn:*:*:*:*:user/ann|arn:aws:iam::1*:user/${aws:username}"
	default:
		c.operator, c.key = "String"+d.one("|Not")+d.one("Equals|EqualsIgnoreCase|Like"), d.one(keys)
		values = words + "|*??a*|A*|User|${aws:PrincipalTag/team}|${aws:TagKeys, 'bob'}|${aws:ResourceAccount}|" + accountA
	}
	c.values = d.some(1, 2, values)
	return c
}

func (d dice) policy(t *testing.T, ofResource bool) (rules []rule, _ *policy.Document) {
	version := d.one("2012-10-17|2012-10-17|2008-10-17")
	legacy := d.oneIn(2)
	var statements []any
	for i := range 1 + d.IntN(3) {
		r := rule{
			deny: d.oneIn(3), notAction: d.oneIn(5), notResource: d.oneIn(5), variables: version == "2012-10-17", legacy: legacy,
			actions:   d.some(1, 2, "*|*|sqs:*|SQS:sendmessage|sqs:*Queue|s?s:*s*|sns:Publish|sqs:SendMessageBatch"),
			resources: d.some(1, 2, "*|*|arn:*:ann|arn:*:ANN|arn:aws:sqs:*:1*:?ob|arn:*:${aws:username}|arn:*:${aws:PrincipalTag/team}"),
		}
		not, effect := map[bool]string{true: "Not"}, map[bool]string{true: "Deny", false: "Allow"}
		conditions := map[string]any{}
		s := map[string]any{
			"Sid": fmt.Sprint("s", i), "Effect": effect[r.deny], "Condition": conditions,
			not[r.notAction] + "Action": r.actions, not[r.notResource] + "Resource": r.resources,
		}
		for range d.IntN(3) {
			c := d.clause()
			if name := c.set + c.operator + c.suffix; conditions[name] == nil {
				r.clauses, conditions[name] = append(r.clauses, c), map[string]any{c.key: c.values}
			}
		}
		if ofResource {
			a := d.one(accountA + "|" + accountB)
			r.notPrincipal = r.deny && d.oneIn(2)
			r.principals = d.some(1, 3, fmt.Sprintf("*|%s|%[2]sroot|%[2]suser/ann|%[2]suser/bob|%[2]suser/*", a, "arn:aws:iam::"+a+":"))
			s[not[r.notPrincipal]+"Principal"] = map[string]any{"AWS": r.principals}
		}
		rules, statements = append(rules, r), append(statements, s)
	}
	text, _ := json.Marshal(map[string]any{"Version": version, "Statement": statements})
	parse := policy.ParseIdentity
	if ofResource {
		parse = policy.Parse
	}
	document, err := parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if legacy {
		document = document.Legacy()
	}
	return rules, document
}

// parties returns a new random case with a caller and a resource.
func (d dice) parties(t *testing.T) *trial {
	c := &trial{context: map[string][]string{"aws:principaltype": {"Anonymous"}, "aws:resourceaccount": {accountA}}}
	set := func(key string, values ...string) { c.context[key] = values }
	tags := func(key string) (tags []policy.Tag) {
		set(key, d.some(0, 1, words)...)
		for _, value := range c.context[key] {
			tags = append(tags, policy.Tag{Key: d.one("team|TEAM"), Value: value})
		}
		return tags
	}
	c.Resource = &policy.Resource{ARN: "arn:aws:sqs:r:" + accountA + ":" + d.one("ann|bob"), Account: accountA, Tags: tags("aws:resourcetag/team")}
	if !d.oneIn(8) {
		c.resource, c.Resource.Policy = d.policy(t, true)
	}
	if c.Caller = new(policy.Identity); d.oneIn(8) {
		return c
	}
	who := policy.Root(d.one(accountA + "|" + accountB))
	set("aws:principaltype", "Account")
	if !d.oneIn(4) {
		who.Name, who.ID, who.Tags = d.one("ann|bob"), "AIDA", tags("aws:principaltag/team")
		who.ARN = "arn:aws:iam::" + who.Account + ":user/" + who.Name
		set("aws:principaltype", "User")
		set("aws:username", who.Name)
		for p := range d.IntN(3) {
			rules, document := d.policy(t, false)
			c.identity, who.Policies = append(c.identity, rules), append(who.Policies, policy.Named{Name: fmt.Sprint("p", p), Document: document})
		}
	}
	c.Caller = who
	set("aws:principalarn", who.ARN)
	set("aws:principalaccount", who.Account)
	set("aws:userid", who.ID)
	return c
}

// request gives c a new random action and request context.
func (d dice) request(c *trial) {
	c.Action = d.one("sqs:SendMessage|sqs:SendMessage|sqs:GetQueueAttributes|sqs:DeleteQueue|sqs:TagQueue|sns:Publish|sns:Unsubscribe")
	c.Entitled = d.oneIn(10)
	facts := policy.Context{{Key: "aws:username", Value: "ann"}} // Decide must ignore this value
	add := func(key string, most int, choices string) {
		c.context[key] = d.some(0, most, choices)
		for _, value := range c.context[key] {
			facts = append(facts, policy.ContextValue{Key: key, Value: value})
		}
	}
	add("aws:tagkeys", 3, words)
	add("aws:securetransport", 1, "true|false")
	add("aws:sourceip", 1, "10.1.1.1|10.2.2.2|192.0.2.1|2001:db8::1")
	add("aws:epochtime", 1, "9|10|11")
	add("aws:currenttime", 1, moments)
	c.Facts = facts
}

func TestDecideAgreesWithTheJudge(t *testing.T) {
	const requests = 8 // per caller and resource, because parsing their policies dominates the run time
	cases := testenv.Size(t, 16_000, 16_000, 1_000_000)
	d, reasons := dice{rand.New(rand.NewPCG(1, 2))}, map[policy.Reason]int{}
	for range cases / requests {
		c := d.parties(t)
		for range requests {
			d.request(c)
			got, want := policy.Decide(c.Query), c.judge()
			want.ReadTags, want.ReadClock = got.ReadTags, got.ReadClock
			if got != want {
				t.Fatalf("decided %+v\njudged %+v\n%+v\non %+v", got, want, c, c.Resource)
			}
			reasons[got.Reason]++
			checkUnread(t, c, got)
		}
	}
	t.Log("verdicts by reason:", reasons)
	for reason := range policy.ResourceAllow + 1 {
		if reasons[reason] < cases/50 {
			t.Errorf("only %d cases have reason %d", reasons[reason], reason)
		}
	}
}

// checkUnread checks that the verdict is unchanged when the tags or the time are removed, if v reports not reading
// them.
func checkUnread(t *testing.T, c *trial, v policy.Verdict) {
	q, resource := c.Query, *c.Resource
	if q.Resource = &resource; !v.ReadTags {
		resource.Tags = nil
	}
	if !v.ReadClock {
		q.Facts = slices.DeleteFunc(slices.Clone(q.Facts.(policy.Context)), func(f policy.ContextValue) bool { return strings.HasSuffix(f.Key, "time") })
	}
	if got := policy.Decide(q); got != v {
		t.Fatalf("%+v became %+v without what it had not read\n%+v", v, got, c)
	}
}
