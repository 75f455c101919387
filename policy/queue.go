package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/unicode15"
	"holdfast.internal/sqs"
)

// The most of each that the policy of a queue may have (SQS developer guide,
// "Quotas related to policies").
const (
	maxStatements = 20
	maxPrincipals = 50
	maxConditions = 10
)

// maxActions is the most actions of an AddPermission (SQS developer guide,
// "Quotas related to policies").
const maxActions = 7

// grantable are the actions that an owner may permit to others, ownersOnly those
// that he may not (SQS API reference, AddPermission; SQS developer guide,
// "Limitations of the access policy language").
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

// QueueAttribute checks the grammar of the access policy of a queue that the account
// owns (SQS developer guide, "Custom Amazon SQS access policy language"). It is
// kept and measured without its white space. An error says what is wrong, which AWS
// does not tell a client.
func QueueAttribute(text, account string) (sqs.Attribute, error) {
	if err := checkSyntax(text); err != nil {
		return sqs.Attribute{}, err
	}
	text = compactJSON(text)
	if len(text) > sqs.MaxPolicySize {
		return sqs.Attribute{}, overLimit(len(text), "bytes without white space", sqs.MaxPolicySize)
	}
	d, err := Parse(text)
	if err != nil {
		return sqs.Attribute{}, err
	}
	if err := checkQueuePolicy(d, account); err != nil {
		return sqs.Attribute{}, err
	}
	return sqs.Attribute{Name: sqs.Policy, Value: text}, nil
}

// checkSyntax says in which line a text stops being JSON.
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

// checkQueuePolicy says why a policy may not be one of a queue that the account owns.
func checkQueuePolicy(d *Document, account string) error {
	conditions := 0
	for i := range d.Statements {
		s := &d.Statements[i]
		conditions += len(s.Conditions)
		foreign := slices.ContainsFunc(s.Principals, func(p Principal) bool { return p.Kind == AWS && p.Account() != account })
		gives := foreign && !s.Deny && !s.NotAction
		for _, name := range s.Actions {
			if !isQueueAction(name, gives) {
				return fmt.Errorf("statement %d: %.100q is not an SQS action that can be granted to the statement's principals", i+1, name)
			}
		}
	}
	switch {
	case len(d.Statements) > maxStatements:
		return overLimit(len(d.Statements), "statements", maxStatements)
	case countPrincipals(d) > maxPrincipals:
		return overLimit(countPrincipals(d), "principals", maxPrincipals)
	case conditions > maxConditions:
		return overLimit(conditions, "conditions", maxConditions)
	}
	return nil
}

func overLimit(n int, what string, limit int) error {
	return fmt.Errorf("%d %s, at most %d are allowed", n, what, limit)
}

// isQueueAction reports whether a statement may have the action. To others, an
// Allow cannot give what only the owner may do.
func isQueueAction(name string, toOthers bool) bool {
	if name == "*" {
		return true
	}
	if len(name) < 5 || !unicode15.EqualFold(name[:4], "sqs:") {
		return false
	}
	return !toOthers || !slices.ContainsFunc(ownersOnly, func(n string) bool { return unicode15.EqualFold(n, name[4:]) })
}

// CheckForQueue makes the checks in the order of AWS; actionsName is what the protocol
// of the request calls the list of actions.
func (p *Permission) CheckForQueue(actionsName string) *sqs.Error {
	switch {
	case p.Label == "":
		return sqs.MissingParameterError("Label")
	case len(p.Actions) == 0:
		return sqs.MissingParameterError(actionsName)
	case len(p.Accounts) == 0 || slices.ContainsFunc(p.Accounts, func(id string) bool { return !isAccount(id) }):
		return sqs.Invalid(sqs.ReasonBadPrincipal, strings.Join(p.Accounts, ", "))
	case len(p.Actions) > maxActions:
		return sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyActions, len(p.Actions), maxActions)
	case !sqs.ValidBatchEntryID(p.Label): // the same alphabet and length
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

// AddToQueue is the policy of the queue with that ARN, with a valid permission added.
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

// RemoveFromQueue is the policy of a queue without the statements of a label. With
// its last statement the policy is gone.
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

// forQueue is the text of an edited policy, unless it is over a limit of queues.
func (p policyText) forQueue() (string, *sqs.Error) {
	text := p.String()
	if len(text) > sqs.MaxPolicySize {
		return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonPolicyTooLong, len(text), sqs.MaxPolicySize)
	}
	if d, err := Parse(text); err == nil && countPrincipals(d) > maxPrincipals {
		return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyPrincipals, countPrincipals(d), maxPrincipals)
	}
	return text, nil
}
