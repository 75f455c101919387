package awsclient_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/awsclient"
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
