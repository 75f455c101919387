package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// workOfVariable is the cost of resolving one variable, in units of Request.work.
const workOfVariable = 4

func hasVariable(text string) bool { return strings.Contains(text, "${") }

// resolveAll substitutes the variables in texts. A text with an unresolved variable matches nothing, so it is omitted
// (IAM user guide, "Policy variables with no value"). For a legacy policy, resolveAll returns false instead. If
// patterns is set, wildcards in substituted values are escaped.
func (r *Request) resolveAll(texts []string, patterns bool) ([]string, bool) {
	if !slices.ContainsFunc(texts, hasVariable) {
		return texts, true
	}
	resolved := make([]string, 0, len(texts))
	for _, text := range texts {
		if value, ok := r.resolve(text, patterns); ok {
			resolved = append(resolved, value)
		} else if r.legacy {
			return nil, false
		}
	}
	return resolved, true
}

// resolve substitutes the variables in text, and reports whether all of them had a value (IAM user guide, "IAM policy
// elements: Variables and tags").
func (r *Request) resolve(text string, pattern bool) (string, bool) {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, "${")
		b.WriteString(before)
		if !found {
			return b.String(), true
		}
		name, behind, found := strings.Cut(rest, "}")
		if !found {
			return "", false
		}
		text = behind
		r.work += workOfVariable
		value, ok := r.valueOf(parseVariable(name))
		if !ok || !r.budget.spend(len(value)) {
			return "", false
		}
		if pattern {
			value = literal.Replace(value)
		}
		b.WriteString(value)
	}
}

// variable is ${key} or ${key, 'default'}.
type variable struct {
	key        string // empty for the escapes ${*}, ${?} and ${$}
	fallback   string
	hasDefault bool
}

// parseVariable parses the text between "${" and "}".
func parseVariable(name string) variable {
	if name == "*" || name == "?" || name == "$" {
		return variable{fallback: name, hasDefault: true}
	}
	key, fallback, hasDefault := strings.Cut(name, ",")
	return variable{unicode15.TrimSpace(key), strings.Trim(unicode15.TrimSpace(fallback), "'"), hasDefault}
}

func (r *Request) valueOf(v variable) (value string, ok bool) {
	if v.key != "" {
		if values := r.values(v.key); len(values) == 1 {
			return values[0], true
		}
	}
	return v.fallback, v.hasDefault
}

// variablesIn returns the variables in text. A variable without a closing brace is returned as the zero variable, which
// never resolves.
func variablesIn(text string) (variables []variable) {
	for {
		_, rest, found := strings.Cut(text, "${")
		if !found {
			return variables
		}
		var name string
		if name, text, found = strings.Cut(rest, "}"); !found {
			return append(variables, variable{})
		}
		variables = append(variables, parseVariable(name))
	}
}
