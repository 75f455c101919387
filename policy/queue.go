package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
	"holdfast.internal/sqs"
)

// The limits of a queue policy (SQS developer guide, "Quotas related to policies"). The guide does not say that
// principals and conditions are counted per statement, but SQS's error messages do.
const (
	maxStatements = 20
	maxPrincipals = 50 // distinct principals per statement
	maxConditions = 10 // per statement

	maxPaddedSize = 128 << 10 // bytes, including white space; not an AWS limit
)

// maxActions is the maximum number of actions in an AddPermission (SQS developer guide, "Quotas related to policies").
const maxActions = 7

// grantable lists the actions that a queue's owner may grant to others, and ownersOnly those that cannot be granted
// (SQS API reference, AddPermission; SQS developer guide, "Limitations of the access policy language").
var (
	grantable = []string{
		"*", "ChangeMessageVisibility", "DeleteMessage", "GetQueueAttributes", "GetQueueUrl", "ListDeadLetterSourceQueues",
		"PurgeQueue", "ReceiveMessage", "SendMessage",
	}
	ownersOnly = []string{
		"AddPermission", "CancelMessageMoveTask", "CreateQueue", "DeleteQueue", "ListMessageMoveTasks", "ListQueues",
		"ListQueueTags", "RemovePermission", "SetQueueAttributes", "StartMessageMoveTask", "TagQueue", "UntagQueue",
	}
)

// QueueAttribute validates the policy of a queue owned by account, and returns it as a queue attribute (SQS developer
// guide, "Custom Amazon SQS access policy language"). The policy is measured and stored without white space. Every
// error describes the problem, but AWS gives clients details only for exceeded limits. Those errors wrap the *sqs.Error
// to send.
func QueueAttribute(text, account string) (sqs.Attribute, error) {
	tooLarge := sqs.Refuse(sqs.OverLimit, sqs.ReasonPolicyTooLarge)
	if len(text) > maxPaddedSize {
		return sqs.Attribute{}, &limitError{len(text), "bytes", maxPaddedSize, tooLarge}
	}
	if n := compactSize(text); n > sqs.MaxPolicySize {
		return sqs.Attribute{}, &limitError{n, "bytes without white space", sqs.MaxPolicySize, tooLarge}
	}
	if err := checkSyntax(text); err != nil {
		return sqs.Attribute{}, err
	}
	text = compactJSON(text)
	d, err := Parse(text)
	if err != nil {
		return sqs.Attribute{}, err
	}
	if err := checkQueuePolicy(d, account); err != nil {
		return sqs.Attribute{}, err
	}
	return sqs.Attribute{Name: sqs.Policy, Value: text}, nil
}

// compactSize returns len(compactJSON(text)) for valid JSON, without parsing it.
func compactSize(text string) (n int) {
	quoted, escaped := false, false
	for _, c := range []byte(text) {
		if quoted || c != ' ' && c != '\t' && c != '\n' && c != '\r' {
			n++
		}
		if c == '"' && !escaped {
			quoted = !quoted
		}
		escaped = c == '\\' && !escaped
	}
	return n
}

// checkSyntax returns an error with a line number if text is not valid JSON.
func checkSyntax(text string) error {
	if strings.HasPrefix(text, "\uFEFF") {
		return errors.New("line 1: byte order mark; save the policy as UTF-8 without one")
	}
	err := json.Unmarshal([]byte(text), new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", 1+strings.Count(text[:max(0, syntax.Offset-1)], "\n"), err)
	}
	return err
}

// checkQueuePolicy returns an error if d is not a valid policy for a queue owned by account.
func checkQueuePolicy(d *Document, account string) error {
	for i := range d.Statements {
		s := &d.Statements[i]
		foreign := slices.ContainsFunc(s.Principals, func(p Principal) bool { return p.Kind == AWS && p.Account() != account })
		gives := foreign && !s.Deny && !s.NotAction
		for _, name := range s.Actions {
			if !isQueueAction(name, gives) {
				return fmt.Errorf("statement %d: %.100q is not an SQS action that can be granted to the statement's principals", i+1, name)
			}
		}
	}
	return checkQueueLimits(d)
}

func checkQueueLimits(d *Document) error {
	conditions := 0
	for _, s := range d.Statements {
		conditions = max(conditions, len(s.Conditions))
	}
	switch statements, principals := len(d.Statements), mostPrincipals(d); {
	case statements > maxStatements:
		response := sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyPolicyStatements, statements, maxStatements)
		return &limitError{statements, "statements", maxStatements, response}
	case principals > maxPrincipals:
		response := sqs.Refuse(sqs.InvalidAttributeValue, sqs.ReasonTooManyPolicyPrincipals, principals, maxPrincipals)
		return &limitError{principals, "principals in a statement", maxPrincipals, response}
	case conditions > maxConditions:
		response := sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyPolicyConditions, conditions, maxConditions)
		return &limitError{conditions, "conditions in a statement", maxConditions, response}
	}
	return nil
}

// mostPrincipals returns the largest number of distinct principals in any one statement.
func mostPrincipals(d *Document) (most int) {
	for _, s := range d.Statements {
		different := map[Principal]bool{}
		for _, p := range s.Principals {
			different[p] = true
		}
		most = max(most, len(different))
	}
	return most
}

// limitError is the error for a policy that exceeds a limit. It wraps the SQS error for the client.
type limitError struct {
	n        int
	what     string
	limit    int
	response *sqs.Error
}

func (e *limitError) Error() string {
	return fmt.Sprintf("%d %s, at most %d are allowed", e.n, e.what, e.limit)
}

func (e *limitError) Unwrap() error { return e.response }

// isQueueAction reports whether a queue policy may name the action. If toOthers is set, the statement grants access to
// other accounts, so owner-only actions are invalid.
func isQueueAction(name string, toOthers bool) bool {
	if name == "*" {
		return true
	}
	if len(name) < 5 || !unicode15.EqualFold(name[:4], "sqs:") {
		return false
	}
	return !toOthers || !slices.ContainsFunc(ownersOnly, func(n string) bool { return unicode15.EqualFold(n, name[4:]) })
}

// CheckForQueue validates an SQS AddPermission request, in the same order as AWS. actionsName is the name of the
// actions parameter in the request's protocol.
func (p *Permission) CheckForQueue(actionsName string) *sqs.Error {
	switch {
	case p.Label == "":
		return sqs.MissingParameterError("Label")
	case len(p.Actions) == 0:
		return sqs.MissingParameterError(actionsName)
	case len(p.Accounts) == 0 || slices.ContainsFunc(p.Accounts, func(id string) bool { return !arns.IsAccountID(id) }):
		return sqs.Invalid(sqs.ReasonBadPrincipal, strings.Join(p.Accounts, ", "))
	case len(p.Actions) > maxActions:
		return sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyActions, len(p.Actions), maxActions)
	case !sqs.ValidBatchEntryID(p.Label): // labels have the same alphabet and length limit as batch entry IDs
		return sqs.Invalid(sqs.ReasonBadLabel, p.Label)
	}
	for _, name := range p.Actions {
		switch {
		case slices.Contains(ownersOnly, name):
			return sqs.Invalid(sqs.ReasonOwnerOnlyAction, name)
		case !slices.Contains(grantable, name):
			return sqs.Invalid(sqs.ReasonUnknownAction, name)
		}
	}
	return nil
}

// AddToQueue returns the policy text of the queue arn with p added. p must already be validated.
func AddToQueue(text, arn string, p Permission) (string, *sqs.Error) {
	old := splitPolicy(text)
	if old.find(p.Label) {
		return "", sqs.Invalid(sqs.ReasonLabelExists, p.Label)
	}
	if n := len(old.statements) + 1; n > maxStatements {
		return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyStatements, n, maxStatements)
	}
	if len(old.members) == 0 {
		old = newPolicy(arn)
	}
	return old.with(p.statement("SQS", arn)).forQueue()
}

// RemoveFromQueue returns the queue policy text without the statements whose Sid is label. Removing the last statement
// deletes the policy, and the result is "".
func RemoveFromQueue(text, label string) (string, *sqs.Error) {
	old := splitPolicy(text)
	switch {
	case len(old.members) == 0:
		return "", sqs.Invalid(sqs.ReasonNoPolicy, label)
	case !old.find(label):
		return "", sqs.Invalid(sqs.ReasonNoSuchLabel, label)
	}
	if rest := old.without(label); len(rest.statements) > 0 {
		return rest.forQueue()
	}
	return "", nil
}

// forQueue returns the text of an edited policy, or an error if it exceeds the limits of a queue policy.
func (p policyText) forQueue() (string, *sqs.Error) {
	text := p.String()
	if len(text) > sqs.MaxPolicySize {
		return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonPolicyTooLong, len(text), sqs.MaxPolicySize)
	}
	if d, err := Parse(text); err == nil && mostPrincipals(d) > maxPrincipals {
		return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyPrincipals, mostPrincipals(d), maxPrincipals)
	}
	return text, nil
}
