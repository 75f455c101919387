package sqsapi

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

// maxDocumentSize bounds a RedrivePolicy, a RedriveAllowPolicy and a task handle, in bytes.
const maxDocumentSize = 16 << 10

// document is a JSON object whose members are decoded individually.
type document map[string]json.RawMessage

// parseDocument parses a JSON object and drops its null members.
func parseDocument(text string) (document, bool) {
	d, ok := parseMembers(text)
	maps.DeleteFunc(d, func(_ string, value json.RawMessage) bool { return string(value) == "null" })
	return d, ok
}

// parseMembers parses a JSON object and keeps its null members.
func parseMembers(text string) (document, bool) {
	var d document
	err := json.Unmarshal([]byte(text), &d)
	return d, err == nil && d != nil
}

func (d document) has(name string) bool { return len(d[name]) > 0 }

// only reports whether every member of the document is in names.
func (d document) only(names ...string) bool {
	for name := range d {
		if !slices.Contains(names, name) {
			return false
		}
	}
	return true
}

// text returns a member's string value, and false if the member is absent or not a string.
func (d document) text(name string) (string, bool) {
	var s string
	err := json.Unmarshal(d[name], &s)
	return s, err == nil && d.has(name)
}

// parseRedrivePolicy validates a queue's RedrivePolicy and returns it as a canonical attribute.
func parseRedrivePolicy(text string, queue sqs.QueueKey, isOwnRegion func(string) bool) (sqs.Attribute, *sqs.Error) {
	d, ok := parseDocument(text)
	if !ok {
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveMalformed)
	}
	switch {
	case !d.has("maxReceiveCount"):
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveMissingMember, text, "maxReceiveCount")
	case !d.has("deadLetterTargetArn"):
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveMissingMember, text, "deadLetterTargetArn")
	case !d.only("maxReceiveCount", "deadLetterTargetArn"):
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveUnknownMember, text)
	}
	count, shown, ok := receiveCount(d["maxReceiveCount"])
	if !ok {
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveCountRange, text, shown)
	}
	targetText, _ := d.text("deadLetterTargetArn")
	target, ok := parseARN(targetText)
	switch {
	case !ok:
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveBadARN, text)
	case target.Service != "sqs":
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveNotAQueue, text)
	case !isOwnRegion(target.Region) || target.Account != queue.Account:
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveOtherOwner, text)
	case !sqs.ValidQueueName(target.Resource):
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonRedriveNoTarget, text)
	}
	value := awsjson.AppendString([]byte(`{"deadLetterTargetArn":`), targetText)
	value = strconv.AppendInt(append(value, `,"maxReceiveCount":`...), int64(count), 10)
	return sqs.Attribute{
		Name:  sqs.RedrivePolicyAttribute,
		Value: string(append(value, '}')),
		Redrive: &sqs.RedrivePolicy{
			Target:          sqs.QueueKey{Account: target.Account, Name: target.Resource},
			MaxReceiveCount: count,
		},
	}, nil
}

// receiveCount parses maxReceiveCount, which is a JSON number or a numeric string. shown is its text for error
// messages.
func receiveCount(raw json.RawMessage) (count int, shown string, ok bool) {
	shown = string(raw)
	var s string
	if json.Unmarshal(raw, &s) == nil {
		shown = s
	}
	count, err := strconv.Atoi(shown)
	return count, shown, err == nil && count >= 1 && count <= sqs.MaxRedriveCount
}

// parseRedriveAllowPolicy parses the RedriveAllowPolicy of a dead-letter queue. The stored value keeps every member of
// the input, even an empty or null list, because Terraform waits until it reads back what it set.
func parseRedriveAllowPolicy(text, region string) (sqs.Attribute, *sqs.Error) {
	malformed := sqs.Invalid(sqs.ReasonAllowMalformed)
	d, ok := parseMembers(text)
	if !ok || !d.only("redrivePermission", "sourceQueueArns") {
		return sqs.Attribute{}, malformed
	}
	permissions := map[string]sqs.RedrivePermission{"allowAll": sqs.AllowAll, "denyAll": sqs.DenyAll, "byQueue": sqs.ByQueue}
	name, _ := d.text("redrivePermission")
	policy := &sqs.RedriveAllowPolicy{Permission: permissions[name]}
	var sourceARNs []string
	if d.has("sourceQueueArns") && json.Unmarshal(d["sourceQueueArns"], &sourceARNs) != nil || policy.Permission == 0 {
		return sqs.Attribute{}, malformed
	}
	switch {
	case policy.Permission == sqs.ByQueue && len(sourceARNs) == 0:
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonAllowNeedsSources, text)
	case policy.Permission != sqs.ByQueue && len(sourceARNs) > 0:
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonAllowNeedsByQueue, text)
	case len(sourceARNs) > sqs.MaxRedriveSources:
		return sqs.Attribute{}, sqs.Invalid(sqs.ReasonAllowTooManySources, text)
	}
	if policy.Sources, ok = sourceQueues(sourceARNs, region); !ok {
		return sqs.Attribute{}, malformed
	}
	value := `{"redrivePermission":"` + name + `"`
	if d.has("sourceQueueArns") {
		value += `,"sourceQueueArns":` + listOf(sourceARNs)
	}
	return sqs.Attribute{Name: sqs.RedriveAllowPolicyAttribute, Value: value + "}", RedriveAllow: policy}, nil
}

// sourceQueues returns the queues that the ARNs name, skipping those in other regions. ok is false if any ARN is not a
// valid queue ARN.
func sourceQueues(sourceARNs []string, region string) (sources []sqs.QueueKey, ok bool) {
	for _, text := range sourceARNs {
		source, ok := parseARN(text)
		if !ok || source.Service != "sqs" || !arns.IsAccountID(source.Account) || !sqs.ValidQueueName(source.Resource) {
			return nil, false
		}
		if source.Region == region {
			sources = append(sources, sqs.QueueKey{Account: source.Account, Name: source.Resource})
		}
	}
	return sources, true
}

// listOf encodes texts as a JSON array, or as null if texts is nil.
func listOf(texts []string) string {
	if texts == nil {
		return "null"
	}
	list := []byte{'['}
	for i, text := range texts {
		if i > 0 {
			list = append(list, ',')
		}
		list = awsjson.AppendString(list, text)
	}
	return string(append(list, ']'))
}

// CanonicalRedriveAttribute validates the RedrivePolicy or RedriveAllowPolicy of a queue in account, accepting any
// region, and returns the value as GetQueueAttributes would.
func CanonicalRedriveAttribute(name sqs.AttributeName, text, account string) (string, *sqs.Error) {
	if name == sqs.RedriveAllowPolicyAttribute {
		a, err := parseRedriveAllowPolicy(text, "")
		return a.Value, err
	}
	a, err := parseRedrivePolicy(text, sqs.QueueKey{Account: account}, func(string) bool { return true })
	return a.Value, err
}
