package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// ErrMalformed means that a text is not a valid policy. ErrPrincipal means that a statement names an AWS principal that
// cannot exist.
var (
	ErrMalformed = errors.New("malformed access policy")
	ErrPrincipal = errors.New("no such principal")
)

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// The versions of the policy language. The default is oldVersion, which has no policy variables.
const (
	oldVersion = "2008-10-17"
	newVersion = "2012-10-17"
)

// Document is a parsed access policy. Evaluation does not modify it.
type Document struct {
	Statements []Statement

	variables bool // resources or conditions contain ${…} variables to substitute
	timed     bool // a decision may depend on the current time
	tagged    bool // a condition or variable reads the resource's tags
	legacy    bool // use the semantics from before state version 5; see Legacy
}

// Statement is one rule of a policy. Each Not flag inverts its list: the statement then applies to everything that is
// not listed.
type Statement struct {
	Sid          string
	Deny         bool
	Principals   []Principal
	NotPrincipal bool
	Actions      []string // may contain wildcards
	NotAction    bool
	Resources    []string // may contain wildcards; empty means the resource that has the policy
	NotResource  bool
	Conditions   []Condition // all must hold
}

// PrincipalKind is the type of a principal, which is its key in the Principal element.
type PrincipalKind string

// The kinds of principals.
const (
	AWS       PrincipalKind = "AWS" // an account ID, an ARN, or * for everyone
	Service   PrincipalKind = "Service"
	Federated PrincipalKind = "Federated"
)

// Principal identifies the sender of a request, or an identity that a statement applies to.
type Principal struct {
	Kind PrincipalKind
	Name string
}

// Parse parses a resource policy (IAM user guide, "Grammar of the IAM JSON policy language"; SQS developer guide,
// "Custom Amazon SQS access policy language"). A policy without statements is malformed: SNS rejects one with "Policy
// Error: null" (cloud-custodian issue 1779). Errors wrap ErrMalformed or ErrPrincipal.
func Parse(text string) (*Document, error) { return parse(text, (*Statement).readPrincipals) }

// parse parses a resource or identity policy. It calls whom to read or reject each statement's principals.
func parse(text string, whom func(*Statement, object) error) (*Document, error) {
	o, err := parseObjectOf(text, "Version", "Id", "Statement")
	if err != nil {
		return nil, err
	}
	version, _ := o.text("Version")
	if o.has("Version") && version != newVersion && version != oldVersion {
		return nil, malformed("Version must be %q or %q", newVersion, oldVersion)
	}
	if _, ok := o.text("Id"); o.has("Id") && !ok {
		return nil, malformed("Id must be a string")
	}
	statements := listOf(o["Statement"])
	if !o.has("Statement") || len(statements) == 0 {
		return nil, malformed("the policy has no statements")
	}
	d := &Document{}
	for i, raw := range statements {
		s, err := parseStatement(string(raw), whom)
		if err != nil {
			return nil, fmt.Errorf("statement %d: %w", i+1, err)
		}
		d.Statements = append(d.Statements, s)
		d.variables = d.variables || version == newVersion && s.hasVariables()
		d.timed = d.timed || d.variables || slices.ContainsFunc(s.Conditions, Condition.timed)
		d.tagged = d.tagged || s.readsTags()
	}
	return d, nil
}

func parseStatement(text string, whom func(*Statement, object) error) (s Statement, err error) {
	o, err := parseObjectOf(text, "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource", "Condition")
	if err != nil {
		return s, err
	}
	var ok bool
	if s.Sid, ok = o.text("Sid"); o.has("Sid") && !ok {
		return s, malformed("Sid must be a string")
	}
	switch effect, _ := o.text("Effect"); effect {
	case "Allow":
	case "Deny":
		s.Deny = true
	default:
		return s, malformed("Effect must be Allow or Deny")
	}
	if err := whom(&s, o); err != nil {
		return s, err
	}
	action, ok := o.either("Action", &s.NotAction)
	if !ok {
		return s, malformed("exactly one of Action and NotAction is required")
	}
	if s.Actions, ok = oneOrMore(action); !ok {
		return s, malformed("Action must be one or more non-empty strings")
	}
	if o.has("Resource") || o.has("NotResource") {
		resource, ok := o.either("Resource", &s.NotResource)
		if !ok {
			return s, malformed("Resource and NotResource cannot be used together")
		}
		if s.Resources, ok = oneOrMore(resource); !ok {
			return s, malformed("Resource must be one or more non-empty strings")
		}
	}
	s.Conditions, err = parseConditions(o["Condition"])
	return s, err
}

func (s *Statement) readPrincipals(o object) (err error) {
	principal, ok := o.either("Principal", &s.NotPrincipal)
	if !ok || s.NotPrincipal && !s.Deny { // an Allow with NotPrincipal is never intended
		return malformed("exactly one of Principal and NotPrincipal is required, and NotPrincipal requires Effect Deny")
	}
	s.Principals, err = parsePrincipals(principal)
	return err
}

// texts returns the statement's resources and condition values, the strings that may contain variables.
func (s *Statement) texts() []string {
	texts := slices.Clone(s.Resources)
	for _, c := range s.Conditions {
		texts = append(texts, c.Values...)
	}
	return texts
}

func (s *Statement) hasVariables() bool { return slices.ContainsFunc(s.texts(), hasVariable) }

func (s *Statement) readsTags() bool {
	return slices.ContainsFunc(s.Conditions, func(c Condition) bool { return isResourceTag(c.Key) }) ||
		slices.ContainsFunc(s.texts(), func(text string) bool {
			return slices.ContainsFunc(variablesIn(text), func(v variable) bool { return isResourceTag(v.key) })
		})
}

// parsePrincipals parses a Principal element: "*", or an object that maps principal kinds to one or more names.
func parsePrincipals(raw json.RawMessage) ([]Principal, error) {
	var everybody string
	if json.Unmarshal(raw, &everybody) == nil && everybody == "*" {
		return []Principal{{Kind: AWS, Name: everybody}}, nil
	}
	o, err := parseObjectOf(string(raw), string(AWS), string(Service), string(Federated))
	if err != nil || len(o) == 0 {
		return nil, malformed("Principal must be * or an object with the keys AWS, Service or Federated")
	}
	var principals []Principal
	for _, kind := range []PrincipalKind{AWS, Service, Federated} {
		if !o.has(string(kind)) {
			continue
		}
		names, ok := oneOrMore(o[string(kind)])
		if !ok {
			return nil, malformed("Principal.%s must be one or more non-empty strings", kind)
		}
		for _, name := range names {
			if kind == AWS && !isPrincipal(name) {
				return nil, fmt.Errorf("%w: %.100q", ErrPrincipal, name)
			}
			principals = append(principals, Principal{Kind: kind, Name: name})
		}
	}
	return principals, nil
}

// isPrincipal reports whether name is a well-formed AWS principal: "*", an account ID, or an IAM or STS ARN.
func isPrincipal(name string) bool {
	if name == "*" || arns.IsAccountID(name) {
		return true
	}
	a, ok := arns.Parse(name)
	return ok && (a.Service == "iam" || a.Service == "sts") && a.Account != "" && a.Resource != ""
}

// Account returns the account ID of an AWS principal, or "" if the principal has none.
func (p Principal) Account() string {
	if p.Kind != AWS {
		return ""
	}
	if arns.IsAccountID(p.Name) {
		return p.Name
	}
	if parts := strings.SplitN(p.Name, ":", 6); len(parts) == 6 {
		return parts[4]
	}
	return ""
}

// object is a JSON object whose member values are not yet decoded.
type object map[string]json.RawMessage

// parseObject parses a JSON object, treating null members as absent. It rejects duplicate keys as ambiguous.
func parseObject(text string) (object, bool) {
	d := json.NewDecoder(strings.NewReader(text))
	if t, err := d.Token(); err != nil || t != json.Delim('{') {
		return nil, false
	}
	o := object{}
	seen := map[string]bool{}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return nil, false
		}
		var value json.RawMessage
		if err := d.Decode(&value); err != nil || seen[name.(string)] { // object keys are always strings
			return nil, false
		}
		seen[name.(string)] = true
		if string(value) != "null" {
			o[name.(string)] = value
		}
	}
	_, err := d.Token()
	return o, err == nil && !d.More()
}

func (o object) has(name string) bool { return len(o[name]) > 0 }

// parseObjectOf parses a JSON object, and rejects any member that is not in names.
func parseObjectOf(text string, names ...string) (object, error) {
	o, ok := parseObject(text)
	if !ok {
		return nil, malformed("expected a JSON object without duplicate keys")
	}
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if !slices.Contains(names, name) {
			return nil, malformed("unknown element %.100q", name)
		}
	}
	return o, nil
}

func (o object) text(name string) (string, bool) {
	var s string
	err := json.Unmarshal(o[name], &s)
	return s, err == nil && o.has(name)
}

// either returns the member name or "Not"+name, and sets *not if it is the latter. The boolean result is false unless
// exactly one of the two is present.
func (o object) either(name string, not *bool) (json.RawMessage, bool) {
	*not = o.has("Not" + name)
	if *not {
		return o["Not"+name], !o.has(name)
	}
	return o[name], o.has(name)
}

// listOf returns the elements of a JSON array. Any other value is returned as a one-element list.
func listOf(raw json.RawMessage) []json.RawMessage {
	var list []json.RawMessage
	if json.Unmarshal(raw, &list) != nil {
		return []json.RawMessage{raw}
	}
	return list
}

// oneOrMore parses a JSON string or a non-empty list of strings. It rejects empty strings.
func oneOrMore(raw json.RawMessage) ([]string, bool) {
	var one string
	if json.Unmarshal(raw, &one) == nil {
		return []string{one}, one != ""
	}
	var texts []string
	err := json.Unmarshal(raw, &texts)
	return texts, err == nil && len(texts) > 0 && !slices.Contains(texts, "")
}

func countPrincipals(d *Document) (n int) {
	for i := range d.Statements {
		n += len(d.Statements[i].Principals)
	}
	return n
}

// Equal reports whether two policies differ in nothing but white space and the order of members.
func Equal(a, b string) bool {
	var left, right any
	return json.Unmarshal([]byte(a), &left) == nil && json.Unmarshal([]byte(b), &right) == nil && reflect.DeepEqual(left, right)
}
