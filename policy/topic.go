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

// The most of each that the policy of a topic may have (SNS endpoints and quotas).
const (
	maxTopicStatements = 100
	maxTopicPrincipals = 200
)

// topicScope has the actions that the policy of a topic may name, in lower case.
var topicScope = []string{
	"addpermission", "deletetopic", "getdataprotectionpolicy", "gettopicattributes", "listsubscriptionsbytopic",
	"listtagsforresource", "publish", "putdataprotectionpolicy", "receive", "removepermission", "settopicattributes",
	"subscribe", "tagresource", "untagresource",
}

// isTopicAction reports whether the policy of a topic may name the action, without
// its prefix.
func isTopicAction(name string) bool { return slices.Contains(topicScope, unicode15.ToLower(name)) }

// CheckTopic says what is wrong with the access policy of a topic. What would be
// evaluated as a policy that allows nothing is not stored in the first place.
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

// inTopicScope reports whether an action of a statement, which may have wildcards,
// is one of SNS.
func inTopicScope(action string) bool {
	service, name, ok := strings.Cut(action, ":")
	return action == "*" || ok && unicode15.EqualFold(service, "sns") && (strings.ContainsAny(name, "*?") || isTopicAction(name))
}

// CheckForTopic says why no topic can be given the permission.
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

// AddToTopic is the policy of the topic with that ARN, with a valid permission added.
func AddToTopic(text, arn string, p Permission) (string, *sns.Error) {
	old := splitPolicy(compactJSON(text))
	if old.find(p.Label) {
		return "", sns.Invalid(sns.ReasonLabelExists)
	}
	return old.with(p.statement("SNS", arn)).forTopic()
}

// RemoveFromTopic is the policy of a topic without the statements of a label. There
// need not be any, and none need be left.
func RemoveFromTopic(text, label string) (string, *sns.Error) {
	return splitPolicy(compactJSON(text)).without(label).forTopic()
}

// forTopic is the text of an edited policy, if a topic may have it.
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

// Caller is who calls an action of SNS, and how.
type Caller struct {
	Account string // empty: the request is not signed
	Address string // IP
	Secure  bool   // over TLS
}

// TopicAllows reports whether the policy of the topic with that ARN lets somebody call
// an action. To a policy, a PublishBatch is a Publish.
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
