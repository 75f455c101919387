package policy

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// CheckValues rejects a Deny that can never apply because all values of one of its conditions are invalid for the
// operator. Other invalid values are accepted, as in AWS, and reported by Warnings. d is about to replace old, which
// may be nil. Invalid values that old already has are accepted too, because applications set the same policy again, or
// read it and add a statement.
func (d *Document) CheckValues(old *Document) error {
	var known []string
	for i := range old.statements() {
		known = append(known, old.invalidValues(&old.Statements[i])...)
	}
	for i, s := range d.statements() {
		for _, c := range s.Conditions {
			invalid := d.invalidValuesOf(c)
			// A negated operator holds when nothing matches, and Null reads an invalid value as false.
			if !s.Deny || c.negated || c.test == nil || len(invalid) < len(c.Values) {
				continue
			}
			if j := slices.IndexFunc(invalid, func(text string) bool { return !slices.Contains(known, text) }); j >= 0 {
				return fmt.Errorf("statement %d: %s", i+1, invalid[j])
			}
		}
	}
	return nil
}

func (d *Document) statements() []Statement {
	if d == nil {
		return nil
	}
	return d.Statements
}

func (d *Document) invalidValues(s *Statement) (invalid []string) {
	for _, c := range s.Conditions {
		invalid = append(invalid, d.invalidValuesOf(c)...)
	}
	return invalid
}

func (d *Document) invalidValuesOf(c Condition) (invalid []string) {
	for _, text := range c.Values {
		if _, valid := c.valueType.read(text); !valid && (!d.variables || !hasVariable(text)) {
			invalid = append(invalid, fmt.Sprintf("%s is not a valid value for %s: expected %s", quote(text), c.Operator, c.valueType.expected))
		}
	}
	return invalid
}

// Warnings lists the elements of a policy that cannot match as intended. In a Deny, such mistakes would go unnoticed.
func (d *Document) Warnings() []string {
	return d.check((*Document).invalidValues, (*Document).unknownNames, (*Document).brokenVariables,
		(*Document).misspelledServices, (*Document).wrongOperators, (*Document).misplacedClaims)
}

// check runs each check on each statement, and prefixes each warning with the statement's number.
func (d *Document) check(checks ...func(*Document, *Statement) []string) (warnings []string) {
	for i := range d.statements() {
		for _, check := range checks {
			for _, text := range check(d, &d.Statements[i]) {
				warnings = append(warnings, fmt.Sprintf("statement %d: %s", i+1, text))
			}
		}
	}
	return warnings
}

func (*Document) unknownNames(s *Statement) (unknown []string) {
	for _, action := range s.Actions {
		if i := slices.IndexFunc(batchCalls, func(call string) bool { return unicode15.EqualFold(call, action) }); i >= 0 {
			unknown = append(unknown, fmt.Sprintf("there is no action %s; %s covers batches", batchCalls[i], strings.TrimSuffix(batchCalls[i], "Batch")))
		} else if isUnknownAction(action) {
			unknown = append(unknown, "there is no action "+quote(action))
		}
	}
	for _, p := range s.Principals {
		if p.Name != unicode15.TrimSpace(p.Name) || p.Kind != AWS && strings.ContainsAny(p.Name, "*?") {
			unknown = append(unknown, "there is no principal "+quote(p.Name)+" of type "+string(p.Kind))
		}
	}
	for _, resource := range s.Resources {
		_, isARN := arns.Parse(resource)
		if resource != unicode15.TrimSpace(resource) || !isARN && !strings.ContainsAny(resource, "*?$") {
			unknown = append(unknown, "the resource "+quote(resource)+" is not an ARN")
		}
	}
	for _, c := range s.Conditions {
		if isUnknownKey(c.Key) {
			unknown = append(unknown, "there is no condition key "+quote(c.Key))
		}
	}
	return unknown
}

func (d *Document) brokenVariables(s *Statement) (broken []string) {
	for _, text := range s.texts() {
		switch variables := variablesIn(text); {
		case len(variables) == 0:
		case !d.variables:
			broken = append(broken, "the variable in "+quote(text)+` needs "Version": "`+newVersion+`"`)
		case slices.ContainsFunc(variables, func(v variable) bool { return v == variable{} || v.key != "" && isUnknownKey(v.key) }):
			broken = append(broken, quote(text)+" has a variable that is not a condition key")
		}
	}
	return broken
}

// quote truncates and quotes a string from a policy, for use in an error or warning.
func quote(text string) string { return fmt.Sprintf("%.100q", text) }
