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

// ErrMalformed says that a text is no access policy, ErrPrincipal that a statement
// of one names an AWS principal that cannot exist.
var (
	ErrMalformed = errors.New("malformed access policy")
	ErrPrincipal = errors.New("no such principal")
)

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// The versions of the language. A document without one is of the older, which
// has no policy variables.
const (
	oldVersion = "2008-10-17"
	newVersion = "2012-10-17"
)

// Document is a parsed access policy. It is not changed by use.
type Document struct {
	Statements []Statement

	variables bool // ${…} in resources and conditions stands for a value of the request
	timed     bool // a condition may look at the time
	tagged    bool // a condition or a variable looks at the tags of the resource
	legacy    bool // see Legacy
}

// Statement is one rule of a policy. Names with Not apply to all but those that
// are listed.
type Statement struct {
	Sid          string
	Deny         bool
	Principals   []Principal
	NotPrincipal bool
	Actions      []string // with wildcards
	NotAction    bool
	Resources    []string // with wildcards; none: the resource that the policy is attached to
	NotResource  bool
	Conditions   []Condition // all must hold
}

// PrincipalKind says what the name of a principal is.
type PrincipalKind string

// The kinds of principals.
const (
	AWS       PrincipalKind = "AWS" // an account id, an ARN, or * for everybody
	Service   PrincipalKind = "Service"
	Federated PrincipalKind = "Federated"
)

// Principal is somebody who makes requests, or to whom a statement applies.
type Principal struct {
	Kind PrincipalKind
	Name string
}

// Parse reads a policy (IAM user guide, "Grammar of the IAM JSON policy
// language"; SQS developer guide, "Custom Amazon SQS access policy language"). A
// policy without statements is malformed: SNS refuses one with "Policy Error: null"
// (cloud-custodian issue 1779). An error wraps ErrMalformed or ErrPrincipal, and says why.
func Parse(text string) (*Document, error) { return parse(text, (*Statement).readPrincipals) }

// parse reads a policy whose statements say in the given way whom they are about.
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
	if !ok || s.NotPrincipal && !s.Deny { // to allow all but one is never meant
		return malformed("exactly one of Principal and NotPrincipal is required, and NotPrincipal requires Effect Deny")
	}
	s.Principals, err = parsePrincipals(principal)
	return err
}

// texts are the resources and condition values of the statement, which may have variables.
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

// parsePrincipals reads "*", or an object of kinds of principals to some of each.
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

// isPrincipal reports whether a name may be that of an AWS principal: anybody, an
// account, or the ARN of somebody in one.
func isPrincipal(name string) bool {
	if name == "*" || arns.IsAccountID(name) {
		return true
	}
	a, ok := arns.Parse(name)
	return ok && (a.Service == "iam" || a.Service == "sts") && a.Account != "" && a.Resource != ""
}

// Account returns the account of an AWS principal; empty if it is of no account.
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

// object is a JSON object whose members are looked at one by one.
type object map[string]json.RawMessage

// parseObject reads an object. A member that is null is not there; no member may
// be there twice, since it would be a matter of taste which one counts.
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
		if err := d.Decode(&value); err != nil || seen[name.(string)] { // the name of a member is a string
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

// parseObjectOf reads an object that has no members but these.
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

// either returns the one of two members, of which one has Not before its name,
// that the object has.
func (o object) either(name string, not *bool) (json.RawMessage, bool) {
	*not = o.has("Not" + name)
	if *not {
		return o["Not"+name], !o.has(name)
	}
	return o[name], o.has(name)
}

// listOf returns the elements of an array, or the value if it is none.
func listOf(raw json.RawMessage) []json.RawMessage {
	var list []json.RawMessage
	if json.Unmarshal(raw, &list) != nil {
		return []json.RawMessage{raw}
	}
	return list
}

// oneOrMore reads a text or a list of at least one. None may be empty.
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
