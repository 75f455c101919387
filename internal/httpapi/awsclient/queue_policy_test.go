package awsclient_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsclient"
)

const (
	queueARN = "arn:aws:sqs:us-east-1:000000000000:q"
	topicA   = "arn:aws:sns:us-east-1:000000000000:a"
	topicB   = "arn:aws:sns:us-east-1:000000000000:b"
)

func TestPolicyNamesEachTopicOnce(t *testing.T) {
	text := ""
	for _, topics := range [][]string{{topicA, topicA}, {topicA}, {topicA, topicB}, {topicB}} {
		var err error
		if text, err = awsclient.PolicyAllowingTopics(text, queueARN, topics); err != nil {
			t.Fatal(err)
		}
	}
	if strings.Count(text, topicA) != 1 || strings.Count(text, topicB) != 1 || strings.Count(text, "Allow") != 1 {
		t.Errorf("got %s, want one statement that names each topic once", text)
	}
}

func TestDenyIsReported(t *testing.T) {
	const deny = `{"Statement":{"Effect":"Deny","Principal":"*","Action":"sqs:*","Resource":"*"}}`
	if _, err := awsclient.PolicyAllowingTopics(deny, queueARN, []string{topicA}); err == nil || !strings.Contains(err.Error(), "Deny") {
		t.Errorf("got %v, want an error about the Deny statement", err)
	}
}

func TestTopicIsAllowedWhetherOrNotThePolicyIsLegacy(t *testing.T) {
	const allow = `{"Statement":{"Effect":"Allow","Principal":"*","Action":"*","Condition":{"StringEquals":{"aws:RequestedRegion":"us-east-1"}}}}`
	if text, err := awsclient.PolicyAllowingTopics(allow, queueARN, []string{topicA}); err != nil || !strings.Contains(text, topicA) {
		t.Errorf("got %s, %v; want a statement for the topic", text, err)
	}
	if _, err := awsclient.PolicyAllowingTopics(strings.Replace(allow, "Allow", "Deny", 1), queueARN, []string{topicA}); err != nil {
		t.Errorf("a Deny that a legacy policy ignores is an error: %v", err)
	}
}

func TestDenyThatDependsOnTagsIsNotAnError(t *testing.T) {
	for _, condition := range []string{`"aws:ResourceTag/env":"prod"`, `"aws:SourceAccount":"${aws:ResourceTag/sender}"`} {
		deny := `{"Version":"2012-10-17","Statement":{"Effect":"Deny","Principal":"*","Action":"*","Condition":{"StringNotEquals":{` + condition + `}}}}`
		if text, err := awsclient.PolicyAllowingTopics(deny, queueARN, []string{topicA}); err != nil || !strings.Contains(text, topicA) {
			t.Errorf("%s: got %s, %v; want a statement for the topic", condition, text, err)
		}
	}
}
