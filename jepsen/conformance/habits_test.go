package conformance

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func servicePolicy(service, action, resource string) string {
	return fmt.Sprintf(`{"Statement":[{"Effect":"Allow","Principal":{"Service":%q},"Action":%q,"Resource":%q}]}`, service, action, resource)
}

// widened pads a JSON object with enough white space to exceed every policy size limit.
func widened(object string) string { return "{" + strings.Repeat(" ", 40_000) + object[1:] }

func (s *scene) isBase64(token string) {
	s.Helper()
	if text, err := base64.StdEncoding.DecodeString(token); err != nil || len(text) == 0 {
		s.Errorf("NextToken %q: got %v, want padded base64", token, err)
	}
}

// TestHabits sends SQS requests in the forms that real users and client libraries produce.
func TestHabits(t *testing.T) {
	play(t, []script{
		{id: "scope", title: "known ids outlast a change of DeduplicationScope", play: func(s *scene) {
			q := s.fifo()
			send := func(group, id string) tree { return s.send(q, "m", dedup(id), in{"MessageGroupId": group}) }
			ofQueue := send("g1", "d")
			s.set(q, "DeduplicationScope", "messageGroup")
			s.isDuplicate(send("g1", "d"), ofQueue)
			s.isDuplicate(send("g2", "d"), ofQueue)
			ofGroup := send("g1", "e")
			s.set(q, "DeduplicationScope", "queue")
			s.isDuplicate(send("g1", "e"), ofGroup)
			send("g2", "e")
			s.counts(q, "3", "0", "0")
		}},
		{id: "character", title: "the first forbidden character is named", play: func(s *scene) {
			q := s.queue()
			for body, hex := range map[string]string{"a\uFFFF": "FFFF", "long enough é\uFFFD\v\x01": "B", "\x00": "0"} {
				s.refused("SendMessage", in{"QueueUrl": q, "MessageBody": body}, fails("InvalidMessageContents", badCharacter(hex)))
			}
		}},
		{id: "surrogate", title: "half an emoji fails its own message only", only: jsonWire, play: func(s *scene) {
			q, half := s.queue(), json.RawMessage(`"cut \ud83d"`)
			s.refused("SendMessage", in{"QueueUrl": q, "MessageBody": half}, fails("InvalidMessageContents", badCharacter("D83D")))
			out := s.ok("SendMessageBatch", in{"QueueUrl": q, "Entries": []in{
				{"Id": "body", "MessageBody": half},
				{"Id": "whole", "MessageBody": "😀"},
				{"Id": "attribute", "MessageBody": "m", "MessageAttributes": in{"a": in{"DataType": "String", "StringValue": half}}},
			}})
			s.entryFailed(out, 0, "body", "InvalidMessageContents", badCharacter("D83D"))
			s.entrySent(out, 0, "whole", "😀")
			s.counts(q, "1", "0", "0")
		}},
		{id: "standard", title: "a deduplication id on a standard queue", play: func(s *scene) {
			s.refused("SendMessage", dedup("d").with(in{"QueueUrl": s.queue(), "MessageBody": "m"}), fails("InvalidParameterValue",
				"Value d for parameter MessageDeduplicationId is invalid. Reason: The request include parameter that is not valid for this queue type."))
		}},
		{id: "token", title: "tokens are padded, and good without their padding", play: func(s *scene) {
			prefix := s.name()
			s.create(prefix + "a")
			last := s.create(prefix + "b")
			page := in{"QueueNamePrefix": prefix, "MaxResults": 1}
			token := s.ok("ListQueues", page).text("NextToken")
			s.isBase64(token)
			for _, given := range []string{token, strings.TrimRight(token, "=")} {
				if got := s.ok("ListQueues", page.with(in{"NextToken": given})).texts("QueueUrls"); len(got) != 1 || got[0] != last {
					s.Errorf("after %s: got %q, want %s", given, got, last)
				}
			}
		}},
		{id: "indented", title: "the compact text of a policy counts", play: func(s *scene) {
			policy := servicePolicy("sns.amazonaws.com", "sqs:SendMessage", "*")
			s.hasAttributes(s.queue("Policy", widened(policy)), "Policy", policy)
		}},
		{id: "deleted", title: "a batch changes the visibility of a deleted message", play: func(s *scene) {
			for _, q := range []string{s.queue(), s.fifo("ContentBasedDeduplication", "true")} {
				s.send(q, "m", in{"MessageGroupId": "g"})
				h := handle(s.one(q))
				s.delete(q, h)
				out := s.ok("ChangeMessageVisibilityBatch", in{"QueueUrl": q, "Entries": []in{{"Id": "a", "ReceiptHandle": h, "VisibilityTimeout": 5}}})
				s.entryFailed(out, 0, "a", "ReceiptHandleIsInvalid", "Message does not exist or is not available for visibility timeout change")
			}
		}},
	})
}
