package policy

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
	"holdfast.internal/sns"
)

// The limits of a topic policy (SNS endpoints and quotas).
const (
	maxTopicStatements = 100
	maxTopicPrincipals = 200
)

// topicScope lists, in lower case, the actions that a topic policy may name.
var topicScope = []string{
	"addpermission", "deletetopic", "getdataprotectionpolicy", "gettopicattributes", "listsubscriptionsbytopic",
	"listtagsforresource", "publish", "putdataprotectionpolicy", "receive", "removepermission", "settopicattributes",
	"subscribe", "tagresource", "untagresource",
}

// isTopicAction reports whether a topic policy may name the action, given without the "sns:" prefix.
func isTopicAction(name string) bool { return slices.Contains(topicScope, unicode15.ToLower(name)) }

// CheckTopic validates a topic policy, so that a malformed one, which would allow nothing, is never stored.
func CheckTopic(text string) *sns.Error {
	d, err := Parse(text)
	switch {
	case errors.Is(err, ErrPrincipal):
		return sns.Invalid(sns.ReasonBadPrincipal)
	case err != nil:
		return sns.Invalid(sns.ReasonPolicyMalformed)
	case len(d.Statements) > maxTopicStatements:
		return sns.Invalid(sns.ReasonTooManyStatements, maxTopicStatements)
	case countPrincipals(d) > maxTopicPrincipals:
		return sns.Invalid(sns.ReasonTooManyPrincipals, maxTopicPrincipals)
	}
	for i := range d.Statements {
		s := &d.Statements[i]
		if !s.NotAction && slices.ContainsFunc(s.Actions, func(a string) bool { return !inTopicScope(a) }) {
			return sns.Invalid(sns.ReasonActionOutOfScope)
		}
	}
	return nil
}

// inTopicScope reports whether action, which may have wildcards, is an SNS action valid in a topic policy.
func inTopicScope(action string) bool {
	service, name, ok := strings.Cut(action, ":")
	return action == "*" || ok && unicode15.EqualFold(service, "sns") && (strings.ContainsAny(name, "*?") || isTopicAction(name))
}

// CheckForTopic validates an SNS AddPermission request.
func (p *Permission) CheckForTopic() *sns.Error {
	switch {
	case p.Label == "":
		return sns.Invalid(sns.ReasonMissingParameter, "Label")
	case len(p.Actions) == 0 || slices.ContainsFunc(p.Actions, func(name string) bool { return name != "*" && !isTopicAction(name) }):
		return sns.Invalid(sns.ReasonActionOutOfScope)
	case len(p.Accounts) == 0 || slices.ContainsFunc(p.Accounts, func(id string) bool { return id != "*" && !arns.IsAccountID(id) }):
		return sns.Invalid(sns.ReasonBadAccount)
	}
	return nil
}

// AddToTopic returns the policy text of the topic arn with p added. p must already be validated.
func AddToTopic(text, arn string, p Permission) (string, *sns.Error) {
	old := splitPolicy(compactJSON(text))
	if old.find(p.Label) {
		return "", sns.Invalid(sns.ReasonLabelExists)
	}
	return old.with(p.statement("SNS", arn)).forTopic()
}

// RemoveFromTopic returns the topic policy text without the statements whose Sid is label. It is not an error if no
// statement matches, or if none remains.
func RemoveFromTopic(text, label string) (string, *sns.Error) {
	return splitPolicy(compactJSON(text)).without(label).forTopic()
}

// forTopic returns the text of an edited policy, or an error if it is not a valid topic policy.
func (p policyText) forTopic() (string, *sns.Error) {
	text := p.String()
	if len(text) > sns.MaxPolicySize {
		return "", sns.Invalid(sns.ReasonPolicyTooLong, sns.MaxPolicySize)
	}
	if refusal := CheckTopic(text); refusal != nil && len(p.statements) > 0 {
		return "", refusal
	}
	return text, nil
}

// Caller describes the client of an SNS request and its connection.
type Caller struct {
	Account string // empty if the request is unsigned
	Address string // client IP address
	Secure  bool   // the request arrived over TLS
}

// TopicAllows reports whether the policy text of the topic arn allows a caller to perform action. PublishBatch is
// authorized as Publish.
func TopicAllows(text, arn, action string, by Caller) bool {
	return ParseStored(text, false).AllowsCaller(arn, action, by)
}

// AllowsCaller is TopicAllows for a parsed policy. A nil document allows nothing.
func (d *Document) AllowsCaller(arn, action string, by Caller) bool {
	if action == "PublishBatch" {
		action = "Publish"
	}
	r := Request{
		Action:   "SNS:" + action,
		Resource: arn,
		Context:  Context{{"aws:SecureTransport", strconv.FormatBool(by.Secure)}, {"aws:SourceIp", by.Address}},
	}
	if by.Account != "" {
		r.Principal = Principal{Kind: AWS, Name: by.Account}
		for _, key := range []string{"aws:SourceOwner", "aws:SourceAccount", "aws:PrincipalAccount"} {
			r.Context = append(r.Context, ContextValue{key, by.Account})
		}
	}
	return d != nil && d.Evaluate(r) == Allow
}
