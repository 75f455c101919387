// Package awsshape reads the members of a request, checks them against the constraints of AWS's API
// model, and writes the members of a response, in any protocol.
package awsshape

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
)

// Unlimited is the upper bound to pass for a member that has no maximum.
const Unlimited = math.MaxInt

// maxViolations is the maximum number of constraint violations listed in one error.
const maxViolations = 20

// Input reads one structure of a request, and checks the constraints of AWS's API model. An absent
// member is read as the zero value. An action reads all its members and then calls Err.
type Input struct {
	members  awsapi.Input // nil if the structure is absent
	path     string       // prefix of member names, such as "MetricData.member.1."; empty at the top level
	problems *problems
}

// problems collects the validation errors of a request.
type problems struct {
	request     wire.Input
	invalid     awsapi.Error
	unsupported string // name of the first unsupported parameter
	violations  []string
}

// Read begins to read a request. Violations are reported with the code and status of invalid.
func Read(request wire.Input, invalid awsapi.Error) Input {
	return Input{members: request.(awsapi.Input), problems: &problems{request: request, invalid: invalid}}
}

// Err returns the validation error for all members read so far, anywhere in the request, or nil.
func (in Input) Err() error {
	switch p := in.problems; {
	case p.request.Err() != nil:
		return awsapi.Malformed(p.request.Err())
	case p.unsupported != "":
		return p.invalid.With("Holdfast does not support the parameter " + p.unsupported + ".")
	case len(p.violations) > 0:
		return p.invalid.With(words.JoinViolations(p.violations))
	}
	return nil
}

// Name returns the full name of a member, as in the Query protocol.
func (in Input) Name(member string) string { return in.path + member }

// Has reports whether a member is present.
func (in Input) Has(member string) bool { return in.members != nil && in.members.Has(member) }

// Require records a violation for each absent member. It does nothing if the whole structure is absent.
func (in Input) Require(members ...string) {
	for _, member := range members {
		if in.members != nil && !in.Has(member) {
			in.addViolation(member, "null", "not be null")
		}
	}
}

// Unsupported rejects the members if they are present.
func (in Input) Unsupported(members ...string) {
	if i := slices.IndexFunc(members, in.Has); i >= 0 && in.problems.unsupported == "" {
		in.problems.unsupported = in.Name(members[i])
	}
}

// Violate records that a value fails a constraint. The constraint text follows "Member must" in the message.
func (in Input) Violate(member string, value any, constraint string) {
	in.addViolation(member, fmt.Sprintf("'%v'", value), constraint)
}

// addViolation records a violation. Like AWS, it spells MetricData.member.1.Unit as metricData.1.member.unit.
func (in Input) addViolation(member, value, constraint string) {
	p := in.problems
	if len(p.violations) == maxViolations {
		return
	}
	parts := strings.Split(in.Name(member), ".")
	for i, part := range parts {
		parts[i] = strings.ToLower(part[:1]) + part[1:]
		if part[0] >= '0' && part[0] <= '9' {
			parts[i-1], parts[i] = part, parts[i-1]
		}
	}
	p.violations = append(p.violations, "Value "+value+" at '"+strings.Join(parts, ".")+"' failed to satisfy constraint: Member must "+constraint)
}

// checkRange reports whether n is in [low, high], and records a violation if not. property names what n measures:
// "length" or "value". The function is generic so that a valid value does not escape to the heap.
func checkRange[V any](in Input, member string, value V, property string, n, low, high int) bool {
	switch {
	case n < low:
		in.Violate(member, value, fmt.Sprintf("have %s greater than or equal to %d", property, low))
	case n > high:
		in.Violate(member, value, fmt.Sprintf("have %s less than or equal to %d", property, high))
	}
	return low <= n && n <= high
}

func (in Input) checkEnum(member, value string, allowed []string) {
	if !slices.Contains(allowed, value) {
		in.Violate(member, value, "satisfy enum value set: ["+strings.Join(allowed, ", ")+"]")
	}
}

// readMember calls a method of awsapi.Input, unless the structure is absent.
func readMember[K, V any](in Input, method func(awsapi.Input, K) (V, bool), member K) (value V, ok bool) {
	if in.members == nil {
		return value, false
	}
	return method(in.members, member)
}

// Text reads a string whose length in characters is in a range.
func (in Input) Text(member string, minLength, maxLength int) string {
	text, ok := readMember(in, awsapi.Input.Text, member)
	if ok && !surelyInRange(text, minLength, maxLength) {
		checkRange(in, member, text, "length", utf8.RuneCountInString(text), minLength, maxLength)
	}
	return text
}

// surelyInRange reports whether the byte length alone proves the text in range, which avoids counting characters.
func surelyInRange(text string, minLength, maxLength int) bool {
	return len(text) >= utf8.UTFMax*minLength && len(text) <= maxLength
}

// Matching is Text for a string that must also match a pattern.
func (in Input) Matching(member string, minLength, maxLength int, p Pattern) string {
	text := in.Text(member, minLength, maxLength)
	if in.Has(member) {
		in.Check(member, text, p)
	}
	return text
}

// Pattern is a regular expression of an API model.
type Pattern struct {
	text  string
	whole *regexp.Regexp
}

// MustPattern compiles a pattern, which a whole value must match.
func MustPattern(text string) Pattern { return Pattern{text, regexp.MustCompile("^(?:" + text + ")$")} }

// Matches reports whether a value matches.
func (p Pattern) Matches(value string) bool { return p.whole.MatchString(value) }

// Check records a violation unless the value of a member matches a pattern.
func (in Input) Check(member, value string, p Pattern) {
	if !p.Matches(value) {
		in.Violate(member, value, "satisfy regular expression pattern: "+p.text)
	}
}

// Enum reads a string that has one of the allowed values.
func (in Input) Enum(member string, allowed ...string) string {
	text, ok := readMember(in, awsapi.Input.Text, member)
	if ok {
		in.checkEnum(member, text, allowed)
	}
	return text
}

// Positive reads an integer from 1 to high.
func (in Input) Positive(member string, high int) int { return in.Int(member, 1, high) }

// Int reads an integer in a range.
func (in Input) Int(member string, low, high int) int {
	n, ok := readMember(in, awsapi.Input.Int, member)
	if ok {
		checkRange(in, member, n, "value", int(n), low, high)
	}
	return int(n)
}

// Float reads a double. Like Floats, it may return NaN or an infinite value.
func (in Input) Float(member string) float64 {
	f, _ := readMember(in, awsapi.Input.Float, member)
	return f
}

// Floats reads a list of doubles.
func (in Input) Floats(member string) []float64 {
	floats, _ := readMember(in, awsapi.Input.Floats, ListOf(member))
	return floats
}

// Bool reads a boolean.
func (in Input) Bool(member string, ifAbsent bool) bool {
	if b, ok := readMember(in, awsapi.Input.Bool, member); ok {
		return b
	}
	return ifAbsent
}

// Time reads a timestamp.
func (in Input) Time(member string) time.Time {
	t, _ := readMember(in, awsapi.Input.Time, member)
	return t
}

// Structure reads a structure, and reports whether it is present.
func (in Input) Structure(member string) (Input, bool) {
	inner, ok := readMember(in, awsapi.Input.Struct, member)
	return in.nested(member, inner), ok
}

func (in Input) nested(member string, inner wire.Input) Input {
	members, _ := inner.(awsapi.Input)
	return Input{members, in.Name(member) + ".", in.problems}
}

// ItemName returns the name of the item at index i of a list.
func ItemName(list string, i int) string { return list + ".member." + strconv.Itoa(i+1) }

// Structures reads a list of structures. Like Texts and Enums, it returns nil for a list that is too long.
func (in Input) Structures(member string, maxItems int) []Input {
	items, ok := readMember(in, awsapi.Input.Structs, ListOf(member))
	if !ok {
		return nil
	}
	if len(items) > maxItems {
		checkRange(in, member, fmt.Sprintf("[%d items]", len(items)), "length", len(items), 0, maxItems)
		return nil
	}
	inputs := make([]Input, len(items))
	for i, item := range items {
		inputs[i] = in.nested(ItemName(member, i), item)
	}
	return inputs
}

// Texts reads a list of strings.
func (in Input) Texts(member string, maxItems, minLength, maxLength int) []string {
	texts, _ := readMember(in, awsapi.Input.Texts, ListOf(member))
	if !checkRange(in, member, texts, "length", len(texts), 0, maxItems) {
		return nil
	}
	for i, text := range texts {
		checkRange(in, ItemName(member, i), text, "length", utf8.RuneCountInString(text), minLength, maxLength)
	}
	return texts
}

// TextMap reads a map of strings, in the order of the request.
func (in Input) TextMap(member string) []wire.Pair {
	pairs, _ := readMember(in, awsapi.Input.TextMap, wire.Map{JSON: member, Query: member, Entry: "entry", Key: "key", Value: "value"})
	return pairs
}

// Enums reads a list of strings that have the allowed values.
func (in Input) Enums(member string, maxItems int, allowed ...string) []string {
	texts := in.Texts(member, maxItems, 0, Unlimited)
	for i, text := range texts {
		in.checkEnum(ItemName(member, i), text, allowed)
	}
	return texts
}
