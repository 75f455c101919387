package policy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// policyText is a policy split into raw JSON members and statements, in their original order. Whatever AddPermission
// and RemovePermission do not change therefore reads back as the client wrote it.
type policyText struct {
	members    []policyMember // top-level members; the value of Statement is kept in statements
	statements []json.RawMessage
}

type policyMember struct {
	name  string
	value json.RawMessage
}

// splitPolicy splits a policy that Parse has accepted. An empty text gives a policyText without members.
func splitPolicy(text string) (p policyText) {
	d := json.NewDecoder(strings.NewReader(text))
	if _, err := d.Token(); err != nil {
		return p
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return policyText{}
		}
		m := policyMember{name: name.(string)} // object keys are always strings
		if err := d.Decode(&m.value); err != nil {
			return policyText{}
		}
		p.members = append(p.members, m)
		if m.name == "Statement" {
			p.statements = statementsOf(m.value)
		}
	}
	return p
}

// statementsOf returns the statements in a Statement element, which is an array or a single statement.
func statementsOf(value json.RawMessage) []json.RawMessage {
	var statements []json.RawMessage
	if json.Unmarshal(value, &statements) != nil {
		return []json.RawMessage{value}
	}
	return statements
}

// newPolicy returns the policy without statements that AddPermission starts from (AWS recording
// test_sqs_permission_lifecycle).
func newPolicy(arn string) policyText {
	return policyText{members: []policyMember{
		{name: "Version", value: json.RawMessage(`"2008-10-17"`)},
		{name: "Id", value: appendString(nil, arn+"/SQSDefaultPolicy")},
		{name: "Statement"},
	}}
}

// Permission holds the parameters of an AddPermission request.
type Permission struct {
	Label             string
	Accounts, Actions []string
}

// statement returns the statement that grants p's actions to its accounts. As in AWS, a single value is written as a
// string and several as a list. The account "*" means everyone.
func (p *Permission) statement(service, arn string) json.RawMessage {
	principals := make([]string, len(p.Accounts))
	for i, account := range p.Accounts {
		principals[i] = account
		if account != "*" {
			principals[i] = arns.PartitionOf(arn).Root(account)
		}
	}
	actions := make([]string, len(p.Actions))
	for i, name := range p.Actions {
		actions[i] = service + ":" + name
	}
	text := appendString([]byte(`{"Sid":`), p.Label)
	text = append(text, `,"Effect":"Allow","Principal":{"AWS":`...)
	text = appendOneOrMore(text, principals)
	text = append(text, `},"Action":`...)
	text = appendOneOrMore(text, actions)
	text = append(text, `,"Resource":`...)
	return append(appendString(text, arn), '}')
}

func appendOneOrMore(dst []byte, texts []string) []byte {
	if len(texts) == 1 {
		return appendString(dst, texts[0])
	}
	separator := byte('[')
	for _, text := range texts {
		dst = appendString(append(dst, separator), text)
		separator = ','
	}
	return append(dst, ']')
}

func hasLabel(statement json.RawMessage, label string) bool {
	var s struct{ Sid string }
	return label != "" && json.Unmarshal(statement, &s) == nil && s.Sid == label
}

// find reports whether any statement has label as its Sid.
func (p policyText) find(label string) bool {
	return slices.ContainsFunc(p.statements, func(s json.RawMessage) bool { return hasLabel(s, label) })
}

// with returns a copy of the policy with statement appended.
func (p policyText) with(statement json.RawMessage) policyText {
	p.statements = append(slices.Clip(p.statements), statement)
	return p
}

// without returns a copy of the policy without the statements whose Sid is label. No statements may be left.
func (p policyText) without(label string) policyText {
	p.statements = slices.DeleteFunc(slices.Clone(p.statements), func(s json.RawMessage) bool { return hasLabel(s, label) })
	return p
}

// String returns the policy as compact JSON, or "" if it has no members.
func (p policyText) String() string {
	if len(p.members) == 0 {
		return ""
	}
	var text []byte
	separator := byte('{')
	for _, m := range p.members {
		text = appendString(append(text, separator), m.name)
		text = append(text, ':')
		separator = ','
		if m.name != "Statement" {
			text = append(text, m.value...)
			continue
		}
		text = append(text, '[')
		for i, s := range p.statements {
			if i > 0 {
				text = append(text, ',')
			}
			text = append(text, s...)
		}
		text = append(text, ']')
	}
	return string(append(text, '}'))
}

// compactJSON removes insignificant white space from text. It returns invalid JSON unchanged.
func compactJSON(text string) string {
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(text)) != nil {
		return text
	}
	return compact.String()
}

// appendString appends s as a JSON string. Unlike encoding/json, it escapes only what JSON requires, because clients
// see a policy's text exactly as it is stored.
func appendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, c := range []byte(strings.ToValidUTF8(s, "\uFFFD")) {
		switch i := strings.IndexByte("\"\\\n\r\t", c); {
		case i >= 0:
			dst = append(dst, '\\', `"\nrt`[i])
		case c < ' ':
			dst = fmt.Appendf(dst, `\u%04x`, c)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}

// AdmitTopics returns the queue policy text, which may be empty, with an added statement that allows the topics to
// send. Everything else is preserved, including any Deny that blocks those topics. Use QueueAttribute to check that the
// result is within the limits.
func AdmitTopics(text, queueARN string, topicARNs []string) string {
	old := splitPolicy(text)
	if len(old.members) == 0 {
		old.members = []policyMember{{name: "Version", value: appendString(nil, newVersion)}, {name: "Statement"}}
	}
	statement := []byte(`{"Effect":"Allow","Principal":{"Service":"` + SNS + `"},"Action":"sqs:SendMessage","Resource":`)
	statement = append(appendString(statement, queueARN), `,"Condition":{"ArnEquals":{"aws:SourceArn":`...)
	return old.with(append(appendOneOrMore(statement, topicARNs), "}}}"...)).String()
}
