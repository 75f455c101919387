package identityfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// checker finds the errors in a file that do not depend on the cluster's state.
type checker struct {
	at       policy.Placement
	lines    lines
	line     int // of what is being checked, or 0
	seen     map[string]bool
	problems []error
	warnings []string
}

func (f *File) check(scope arns.Scope, lines lines) (warnings []string, err error) {
	if f.Accounts == nil { // pruning with such a file would remove every identity
		return nil, errors.New(`the accounts list is missing: expected {"accounts": [...]}`)
	}
	c := checker{at: policy.Placement{Scope: scope}, lines: lines, seen: map[string]bool{}}
	for i, a := range f.Accounts {
		c.line = lines[&f.Accounts[i]]
		where := fmt.Sprintf("account %q", a.ID)
		c.once(where)
		if !arns.IsAccountID(a.ID) {
			c.fail(where, "expected a 12-digit account ID")
		}
		c.policies(where, a.Policies, iam.CheckPolicySize)
		for i, u := range a.Users {
			c.line = lines[&a.Users[i]]
			c.user(fmt.Sprintf("%s: user %q", where, u.Name), u)
		}
	}
	return c.warnings, errors.Join(c.problems...)
}

func (c *checker) user(where string, u User) {
	c.once(where)
	for key := range u.Tags {
		c.once(fmt.Sprintf("%s: tag %q", where, key))
	}
	c.policies(where, u.Inline, func(document string) *iam.Error { return iam.CheckInlineSize(u.Name, document) })
	for i, k := range u.Keys {
		c.line = c.lines[&u.Keys[i]]
		switch {
		case !iam.IsKeyID(k.ID): // do not echo the ID, which may be a misplaced secret
			c.fail(where, "an access key ID must have 3 to 128 characters, contain no slash, comma, equals sign or space, and not be a 12-digit number")
		case k.SecretFile != "" || k.SecretEnv != "":
			c.fail(where, "secret_file and secret_env are not allowed in a request to the admin port: send secret, or use holdfast identities apply")
		default:
			c.once("key " + k.ID)
		}
	}
}

func (c *checker) policies(owner string, policies Policies, checkSize func(string) *iam.Error) {
	for _, name := range slices.Sorted(maps.Keys(policies)) {
		c.line = c.lines.ofPolicy(policies[name])
		where := fmt.Sprintf("%s: policy %q", owner, name)
		c.once(where)
		if tooLarge := checkSize(string(policies[name])); tooLarge != nil {
			c.fail(where, words.IAM(tooLarge))
			continue
		}
		document, err := policy.ParseIdentity(string(policies[name]))
		if err != nil {
			c.fail(where, err.Error())
			continue
		}
		for _, warning := range append(document.Warnings(), document.WarningsAt(c.at)...) {
			c.warnings = append(c.warnings, where+": "+warning)
		}
	}
}

func (c *checker) once(what string) {
	folded := strings.ToLower(what)
	if c.seen[folded] {
		c.fail(what, "defined more than once")
	}
	c.seen[folded] = true
}

func (c *checker) fail(where, problem string) {
	if c.line > 0 {
		where = fmt.Sprintf("line %d: %s", c.line, where)
	}
	c.problems = append(c.problems, errors.New(where+": "+problem))
}
