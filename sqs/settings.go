package sqs

import (
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/pure/fields"
)

func ruleOf(name AttributeName) (*attributeRule, bool) {
	for i := range attributeRules {
		if attributeRules[i].name == name {
			return &attributeRules[i], true
		}
	}
	return nil, false
}

// ruleIn is like ruleOf, but treats an attribute as unknown until its state version is active, so that members running
// old and new releases return the same results.
func ruleIn(version uint32, name AttributeName) (*attributeRule, bool) {
	rule, ok := ruleOf(name)
	return rule, ok && rule.since <= version
}

// reset restores the default settings of a standard queue.
func (s *settings) reset() {
	*s = settings{}
	var a Attribute
	for _, rule := range attributeRules {
		if a.Value = rule.initial; a.Value != "" {
			rule.value.set(s, &a)
		}
	}
}

// change sets the given attributes, which must be sorted by name. After an error, s is invalid and must be discarded.
func (s *settings) change(attributes []Attribute, version uint32) *Error {
	if err := ValidateTogether(attributes); err != nil {
		return err
	}
	for i := range attributes {
		if err := s.set(&attributes[i], version); err != nil {
			return err
		}
	}
	if s.limitedByGroup && !s.scopedByGroup {
		return PerGroupLimitNeedsScope()
	}
	return nil
}

func (s *settings) set(a *Attribute, version uint32) *Error {
	rule, ok := ruleIn(version, a.Name)
	switch {
	case !ok:
		return UnknownAttribute(string(a.Name))
	case !s.has(rule):
		return rule.needsFIFO()
	case !rule.value.set(s, a):
		return InvalidValue(a.Name)
	case a.Name == Policy:
		s.legacyPolicy = s.policy != "" && semantics.IsLegacy(version)
		s.policyPredatesDeny = s.policy != "" && semantics.PredatesDeny(version)
	case rule.changed != nil:
		return rule.changed(s, a)
	}
	return nil
}

// has reports whether a queue of this type has the attribute.
func (s *settings) has(rule *attributeRule) bool { return s.fifo || !rule.fifo }

// list returns the attributes that GetQueueAttributes shows, sorted by name.
func (s *settings) list() []Attribute {
	shown := make([]Attribute, 0, len(attributeRules))
	for i := range attributeRules {
		rule := &attributeRules[i]
		if !s.has(rule) || rule.hidden != nil && rule.hidden(s) {
			continue
		}
		if a := rule.value.get(s); a.Value != "" {
			a.Name = rule.name
			shown = append(shown, a)
		}
	}
	SortAttributes(shown)
	return shown
}

// differing returns the name of the first given attribute whose value differs from the one in s.
func (s *settings) differing(attributes []Attribute, version uint32) (AttributeName, bool) {
	for _, a := range attributes {
		value := ""
		if rule, ok := ruleIn(version, a.Name); ok && s.has(rule) {
			value = rule.value.get(s).Value
		}
		if value != a.Value {
			return a.Name, true
		}
	}
	return "", false
}

// walk encodes or decodes the settings in a snapshot. Attributes newer than the snapshot's version get their defaults.
func (s *settings) walk(f *fields.Walk) {
	if f.Reading {
		s.reset()
	}
	for _, rule := range attributeRules {
		if f.Since(rule.since) {
			rule.value.walk(f, s)
		}
	}
	s.legacyPolicy = semantics.Walk(f, s.policy, s.legacyPolicy)
	s.policyPredatesDeny = semantics.WalkPredatesDeny(f, s.policy, s.policyPredatesDeny)
}
