package policy

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Condition is a test of one key of the request's context.
type Condition struct {
	Operator string // as written, for people
	Key      string // case does not count
	Values   []string

	canonical []string // Values as the test reads them
	test      test
	valueType *valueType
	pattern   bool   // the values may have wildcards
	negated   bool   // it holds if no value is as tested
	ifExists  bool   // it holds if the key is not there
	of        sortOf // which of the key's values are tested
}

// sortOf says how the values of a key that has several are tested.
type sortOf byte

const (
	oneValue sortOf = iota // without a prefix: one value; of several, any
	forAnyValue
	forAllValues
)

// operators are the operators of conditions, without their prefixes and suffix
// (IAM user guide, "IAM JSON policy elements: Condition operators").
var operators = map[string]struct {
	test             test // nil: is the key there at all?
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
	"ArnEquals":                 {test: arnLike, valueType: arnType, pattern: true}, // the two do the same
	"ArnLike":                   {test: arnLike, valueType: arnType, pattern: true},
	"ArnNotEquals":              {test: arnLike, valueType: arnType, negated: true, pattern: true},
	"ArnNotLike":                {test: arnLike, valueType: arnType, negated: true, pattern: true},
	"Null":                      {valueType: boolType},
}

// timed reports whether the condition looks at the time.
func (c Condition) timed() bool {
	return unicode15.EqualFold(c.Key, currentTime) || unicode15.EqualFold(c.Key, epochTime)
}

// parseConditions reads an object of operators to objects of keys to values.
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

// scalars reads a string, number or boolean, or a list of at least one, as texts.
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

// holds reports whether the condition is true for the request. known is false if
// a value of a legacy policy has a variable that the request has no value for.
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
	if c.of == forAllValues || c.of == oneValue && c.negated {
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
