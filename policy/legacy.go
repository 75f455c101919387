package policy

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Legacy returns a copy of the document that is evaluated as it was before state version 5:
//
//   - condition values are compared as written, without the normalization in values.go;
//   - an unresolved variable makes an Allow fail and a Deny apply;
//   - requests lack aws:ViaAWSService, and deliveries also lack the keys of isDeliveryKey;
//   - Resource.LegacyARN is used instead of the ARN;
//   - deliveries have no step limit.
//
// A policy that was stored before that version keeps these semantics until it is set again.
func (d *Document) Legacy() *Document {
	if d == nil {
		return nil
	}
	legacy := *d
	legacy.legacy = true
	return &legacy
}

// ParseStored parses the stored policy of a queue or topic. For a malformed one it returns nil, which allows nothing.
func ParseStored(text string, legacy bool) *Document {
	d, _ := Parse(text)
	if legacy {
		return d.Legacy()
	}
	return d
}

// Change is a way in which a legacy policy may decide differently once it is set again.
type Change struct {
	Text    string
	MayDeny bool // the change may deny requests that are allowed now; if false, it only allows more
}

// Use describes what a policy is evaluated for, in addition to requests on queues and topics.
type Use struct {
	Deliveries bool // the policy belongs to a queue, so it also decides deliveries
	// AccountActions lists the actions that have no resource, each with the ARN that it is evaluated against instead of
	// "*". Only identity policies apply to them.
	AccountActions []Request
}

// Changes lists the differences between the document's legacy and current semantics. It inspects only the text, so it
// may report a change that would affect no actual request.
func (d *Document) Changes(use Use) (changes []Change) {
	for i := range d.statements() {
		s := &d.Statements[i]
		c := comparison{Statement: s, delivers: use.Deliveries && s.mayCoverDeliveries(), report: func(mayDeny bool, text string) {
			change := Change{fmt.Sprintf("statement %d: %s", i+1, text), mayDeny}
			if !slices.Contains(changes, change) {
				changes = append(changes, change)
			}
		}}
		for j := range s.Conditions {
			c.condition(&s.Conditions[j])
		}
		if d.variables {
			c.variables()
		}
		c.accountActions(use.AccountActions)
	}
	return changes
}

// comparison finds where the legacy and current semantics of one statement differ.
type comparison struct {
	*Statement
	delivers bool
	report   func(mayDeny bool, text string)
}

func (s *Statement) mayCoverDeliveries() bool {
	r := deliveryRequest("")
	return s.isAbout(&r)
}

func (c comparison) isNewKey(key string) bool {
	return unicode15.EqualFold(key, viaService) || c.delivers && isDeliveryKey(key)
}

func (c comparison) condition(condition *Condition) {
	for i, value := range condition.Values {
		if value != condition.canonical[i] {
			c.report(c.Deny != condition.negated || condition.test == nil, "the value "+quote(value)+" starts to count")
		}
	}
	if c.isNewKey(condition.Key) {
		c.report(c.Deny != condition.holdsWithoutKey(condition.Values), "the key "+quote(condition.Key)+" gets a value")
	}
}

// variables reports the variables that gain a value under the current semantics, and those that have a different effect
// when unresolved.
func (c comparison) variables() {
	// In a legacy resource policy, an unresolved variable decides the whole statement.
	whole := len(c.Principals) > 0
	same := c.Deny == c.NotResource && (!whole || !c.Deny && len(c.Resources) == 1)
	c.variablesOf(c.Resources, same)
	for i := range c.Conditions {
		k := &c.Conditions[i]
		same = len(k.Values) == 1 && k.test != nil && k.negated == c.Deny && k.holdsWithoutKey(nil) == c.Deny &&
			(!whole || !c.Deny || len(c.Conditions) == 1)
		c.variablesOf(k.Values, same)
	}
}

// keysOfUsers are the condition keys that have a value in every request evaluated by an identity policy.
var keysOfUsers = []string{"aws:username", "aws:userid", "aws:PrincipalAccount", "aws:PrincipalArn", "aws:PrincipalType"}

func (c comparison) variablesOf(texts []string, sameIfUnresolved bool) {
	for _, text := range texts {
		for _, v := range variablesIn(text) {
			switch {
			case c.isNewKey(v.key):
				c.report(v.hasDefault, "the key "+quote(v.key)+" gets a value")
			case !sameIfUnresolved && !v.hasDefault && (len(c.Principals) > 0 || !containsFold(keysOfUsers, v.key)):
				c.report(false, quote(text)+" matches nothing while its variable has no value")
			}
		}
	}
}

func (c comparison) accountActions(requests []Request) {
	before := slices.ContainsFunc(c.Resources, func(pattern string) bool { return like(new(budget), "*", pattern) })
	for _, r := range requests {
		after := slices.ContainsFunc(c.Resources, func(pattern string) bool { return mayMatchAccount(r.Resource, pattern) })
		if c.coversAction(&r) && before != after {
			c.report(before == (c.Deny == c.NotResource), r.Action+" is evaluated against "+r.Resource+" instead of *")
			return
		}
	}
}

// mayMatchAccount reports whether some values of a pattern's variables make it match the ARN of an AccountResource.
func mayMatchAccount(arn, pattern string) bool {
	if prefix, _, found := strings.Cut(pattern, "${"); found && strings.Count(prefix, ":") < arnParts-1 {
		return like(new(budget), arn, prefix+"*") // a variable before the ARN's resource name may expand to anything
	}
	// The ARN has no resource name, so a variable there matches only if it is empty or takes its default.
	var empty Context
	for _, v := range variablesIn(pattern) {
		if !containsFold(keysOfUsers, v.key) && empty.Values(v.key) == nil {
			empty = append(empty, ContextValue{Key: v.key})
		}
	}
	return slices.ContainsFunc([]Context{empty, nil}, func(context Context) bool {
		r := Request{Context: context}
		resolved, known := r.resolve(pattern, true)
		return known && like(&r.budget, arn, resolved)
	})
}
