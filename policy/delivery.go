package policy

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/unicode15"
)

// SNS is the principal that topics send as.
const SNS = "sns.amazonaws.com"

// isRegionalSNS reports whether a principal is SNS with a region in its name, as in
// sns.us-east-1.amazonaws.com. Any region will do, as it does in a client's signature.
func isRegionalSNS(p Principal) bool {
	if p.Kind != Service {
		return false
	}
	rest, ok := strings.CutPrefix(unicode15.ToLower(p.Name), "sns.")
	region, domain, _ := strings.Cut(rest, ".")
	return ok && region != "" && domain == "amazonaws.com"
}

// The condition keys of the time.
const (
	currentTime = "aws:CurrentTime"
	epochTime   = "aws:EpochTime"
)

// AllowsSend reports whether the policy of a queue lets a topic send to it, as
// SQS asks before it takes a message of SNS: the principal is the service, and
// what it sends for is the source. now is cluster time, in milliseconds since
// 1970. A nil document allows nothing. work is about how many texts of the policy
// were looked at, one for each microsecond at most; it is the same each time.
// version is the state version in force.
func (d *Document) AllowsSend(queueARN, topicARN, topicAccount string, now int64, version uint32) (allowed bool, work int) {
	if d == nil {
		return false, 0
	}
	context := Context{
		{"aws:SourceArn", topicARN},
		{"aws:SourceAccount", topicAccount},
		{"aws:SourceOwner", topicAccount},
		{"aws:PrincipalIsAWSService", "true"},
		{"aws:PrincipalServiceName", SNS},
		{"aws:SecureTransport", "true"}, // it is the broker's own
	}
	if d.timed {
		at := time.UnixMilli(now).UTC()
		context = append(context,
			ContextValue{currentTime, at.Format(time.RFC3339)}, ContextValue{epochTime, strconv.FormatInt(at.Unix(), 10)})
	}
	r := Request{
		Principal: Principal{Kind: Service, Name: SNS},
		Action:    "sqs:SendMessage",
		Resource:  queueARN,
		Context:   context,
		regional:  version >= 2,
	}
	decision := d.evaluate(&r)
	return decision == Allow, r.work
}

// DependsOnTime reports whether the same request may get another answer later. A
// nil document always answers the same.
func (d *Document) DependsOnTime() bool { return d != nil && d.timed }

// DeniesRegionalSNS reports whether a policy has a statement that lets topics in before state
// version 2 and may keep them out from then on.
func DeniesRegionalSNS(text string) bool {
	d, err := Parse(text)
	return err == nil && slices.ContainsFunc(d.Statements, func(s Statement) bool {
		return s.Deny != s.NotPrincipal && slices.ContainsFunc(s.Principals, isRegionalSNS)
	})
}
