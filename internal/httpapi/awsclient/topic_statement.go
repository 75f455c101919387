package awsclient

import (
	"encoding/json"
	"slices"
	"strings"

	"holdfast.internal/policy"
)

// admit returns the policy text extended to allow the topics. It reuses the statement added by an earlier call, if any,
// because a policy may have only ten conditions.
func admit(text, queueARN string, topicARNs []string) string {
	for _, statement := range statementsOf(text) {
		listed := sourceARNs(statement)
		if len(listed) == 0 || !policy.Equal(string(statement), topicStatement(queueARN, listed)) {
			continue
		}
		if all := sortedSet(append(topicARNs, listed...)); !slices.Equal(all, sortedSet(listed)) {
			return strings.Replace(text, string(statement), topicStatement(queueARN, all), 1)
		}
		return text
	}
	return policy.AdmitTopics(text, queueARN, sortedSet(topicARNs))
}

func topicStatement(queueARN string, topicARNs []string) string {
	return string(statementsOf(policy.AdmitTopics("", queueARN, topicARNs))[0])
}

// statementsOf returns a policy's statements, or nil unless they are a list, as policy.AdmitTopics writes them.
func statementsOf(text string) []json.RawMessage {
	var document struct{ Statement []json.RawMessage }
	_ = json.Unmarshal([]byte(text), &document)
	return document.Statement
}

func sourceARNs(statement json.RawMessage) (arns []string) {
	var s struct {
		Condition map[string]map[string]json.RawMessage
	}
	_ = json.Unmarshal(statement, &s) // a statement of another shape lists nothing
	value := s.Condition["ArnEquals"]["aws:SourceArn"]
	if one := ""; json.Unmarshal(value, &one) == nil {
		return []string{one}
	}
	_ = json.Unmarshal(value, &arns)
	return arns
}

func sortedSet(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
