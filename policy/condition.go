package policy

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Condition tests one condition key of the request context.
type Condition struct {
	Operator string // as written in the policy, for display
	Key      string // case-insensitive
	Values   []string

	canonical []string // Values, normalized for test
	test      test
	valueType *valueType
	pattern   bool   // the values may have wildcards
	negated   bool   // the condition holds if no value passes test
	ifExists  bool   // the condition holds if the request lacks the key
	of        sortOf // set operator: whether any or all of the key's values must match
}

// sortOf is a condition's set operator, which determines how a key with several values is tested.
type sortOf byte

const (
	oneValue sortOf = iota // no set operator; if the key has several values, any may match
	forAnyValue
	forAllValues
)

// operators lists the condition operators by name, without the ForAnyValue or ForAllValues prefix and the IfExists
// suffix (IAM user guide, "IAM JSON policy elements: Condition operators").
var operators = map[string]struct {
	test             test // nil for Null, which only checks whether the key is present
	valueType        *valueType
	negated, pattern bool
}{
	"StringEquals":              {test: stringEquals},
	"StringNotEquals":           {test: stringEquals, negated: true},
	"StringEqualsIgnoreCase":    {test: equalsFold},
	"StringNotEqualsIgnoreCase": {test: equalsFold, negated: true},
	"StringLike":                {test: like, pattern: true},
	"StringNotLike":             {test: like, negated: true, pattern: true},
	"NumericEquals":             {test: numericEquals, valueType: numberType},
	"NumericNotEquals":          {test: numericEquals, valueType: numberType, negated: true},
	"NumericLessThan":           {test: numericLess, valueType: numberType},
	"NumericLessThanEquals":     {test: numericLessOrEqual, valueType: numberType},
	"NumericGreaterThan":        {test: numericGreater, valueType: numberType},
	"NumericGreaterThanEquals":  {test: numericGreaterOrEqual, valueType: numberType},
	"DateEquals":                {test: dateEquals, valueType: dateType},
	"DateNotEquals":             {test: dateEquals, valueType: dateType, negated: true},
	"DateLessThan":              {test: dateLess, valueType: dateType},
	"DateLessThanEquals":        {test: dateLessOrEqual, valueType: dateType},
	"DateGreaterThan":           {test: dateGreater, valueType: dateType},
	"DateGreaterThanEquals":     {test: dateGreaterOrEqual, valueType: dateType},
	"Bool":                      {test: equalsFold, valueType: boolType},
	"BinaryEquals":              {test: stringEquals},
	"IpAddress":                 {test: addressIn, valueType: addressType},
	"NotIpAddress":              {test: addressIn, valueType: addressType, negated: true},
	"ArnEquals":                 {test: arnLike, valueType: arnType, pattern: true}, // ArnEquals and ArnLike behave identically
	"ArnLike":                   {test: arnLike, valueType: arnType, pattern: true},
	"ArnNotEquals":              {test: arnLike, valueType: arnType, negated: true, pattern: true},
	"ArnNotLike":                {test: arnLike, valueType: arnType, negated: true, pattern: true},
	"Null":                      {valueType: boolType},
}

// timed reports whether the condition depends on the current time.
func (c Condition) timed() bool {
	return unicode15.EqualFold(c.Key, currentTime) || unicode15.EqualFold(c.Key, epochTime)
}

// parseConditions parses a Condition element, which has the form {operator: {key: values}}.
func parseConditions(raw json.RawMessage) ([]Condition, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	o, ok := parseObject(string(raw))
	if !ok {
		return nil, malformed("Condition must be a JSON object without duplicate keys")
	}
	var conditions []Condition
	for _, name := range slices.Sorted(maps.Keys(o)) {
		template, ok := parseOperator(name)
		if !ok {
			return nil, malformed("unknown condition operator %.100q", name)
		}
		keys, ok := parseObject(string(o[name]))
		if !ok {
			return nil, malformed("%s must be a JSON object without duplicate keys", name)
		}
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			c := template
			c.Key = key
			if c.Values, ok = scalars(keys[key]); !ok || !strings.Contains(key, ":") {
				return nil, malformed("condition key %.100q needs a prefix such as aws: and one or more strings, numbers or booleans", key)
			}
			c.canonical = make([]string, len(c.Values))
			for i, text := range c.Values {
				if c.canonical[i] = text; !hasVariable(text) {
					c.canonical[i], _ = c.valueType.read(text)
				}
			}
			conditions = append(conditions, c)
		}
	}
	return conditions, nil
}

func parseOperator(name string) (c Condition, ok bool) {
	c.Operator = name
	name, c.ifExists = strings.CutSuffix(name, "IfExists")
	if rest, found := strings.CutPrefix(name, "ForAnyValue:"); found {
		name, c.of = rest, forAnyValue
	} else if rest, found := strings.CutPrefix(name, "ForAllValues:"); found {
		name, c.of = rest, forAllValues
	}
	operator, ok := operators[name]
	c.test, c.valueType, c.negated, c.pattern = operator.test, operator.valueType, operator.negated, operator.pattern
	return c, ok
}

// scalars parses a JSON string, number or boolean, or a non-empty list of them, into strings.
func scalars(raw json.RawMessage) ([]string, bool) {
	var texts []string
	for _, value := range listOf(raw) {
		var text string
		switch {
		case json.Unmarshal(value, &text) == nil && string(value) != "null":
		case string(value) == "true" || string(value) == "false" || len(value) > 0 && strings.Contains("-0123456789", string(value[:1])):
			text = string(value)
		default:
			return nil, false
		}
		texts = append(texts, text)
	}
	return texts, len(texts) > 0
}

// holds reports whether the condition is true for the request. known is false if the policy is a legacy policy and the
// condition uses a variable that has no value in the request.
func (c *Condition) holds(r *Request, variables bool) (holds, known bool) {
	values := c.canonical
	if r.legacy {
		values = c.Values
	}
	if variables {
		if values, known = r.resolveAll(values, c.pattern); !known {
			return false, false
		}
	}
	given := r.values(c.Key)
	if len(given) == 0 {
		return c.holdsWithoutKey(values), true
	}
	if c.test == nil {
		return slices.ContainsFunc(values, func(v string) bool { return !unicode15.EqualFold(v, "true") }), true
	}
	fits := func(text string) bool {
		return slices.ContainsFunc(values, func(v string) bool { return r.compare(c.test, text, v) }) != c.negated
	}
	of := c.of
	if r.grouped && unicode15.EqualFold(c.Key, "aws:SourceArn") { // for one source, a set operator makes no difference
		of = oneValue
	}
	if of == forAllValues || of == oneValue && c.negated {
		return !slices.ContainsFunc(given, func(text string) bool { return !fits(text) }), true
	}
	return slices.ContainsFunc(given, fits), true
}

// holdsWithoutKey reports whether the condition, with these values, is true for a request that lacks its key.
func (c *Condition) holdsWithoutKey(values []string) bool {
	if c.test == nil {
		return containsFold(values, "true")
	}
	return c.ifExists || c.of == forAllValues || c.of == oneValue && c.negated
}
