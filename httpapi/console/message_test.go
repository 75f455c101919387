package console_test

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"
)

var secretAttribute = fieldsOf("colour", fieldsOf("DataType", "String", "StringValue", "secret\u202e"))

func TestMessageIsFollowedWhereverItMoves(t *testing.T) {
	s := newSite(t)
	dead := s.queue("dead")
	orders := dead.source("orders")
	id := orders.send("an apple", "MessageAttributes", secretAttribute)
	s.click(s.get(orders.page), id[:8]).want(200, "an apple", "secret⟨U+202E⟩", `"receives">0<`).lacks("Redrive")

	orders.fail(2)
	letter := s.click(s.get(orders.page+"/messages/"+id).want(404, "has moved"), "View message")
	letter.want(200, "an apple", "/move?incarnation=1&message=1:"+id)

	s.do("POST", s.admin+dead.page+"/redrive", `{"message_id":"`+id+`"}`, "Content-Type", "application/json").want(200)
	timeline := s.click(s.get(dead.page+"/messages/"+id).want(404, "not found"), "Timeline").want(200, ">sent<", ">received<", ">moved<")
	s.click(timeline, "visible in orders").want(200, "an apple")

	orders.call("DeleteQueue")
	s.click(s.get(orders.page+"/messages/"+id).want(404, "no such queue"), "Timeline").want(200, "no longer in any queue")
}

func TestMessageInFlightCannotBeDeleted(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	id := q.send("x")
	q.call("ReceiveMessage", "VisibilityTimeout", 3600)
	s.get(q.page+"/messages/"+id).want(200, "in flight until", "<button disabled>Delete")
}

func TestContentsTakeTheRightToReceive(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	id := q.send("secret", "MessageAttributes", secretAttribute)
	message := q.page + "/messages/" + id

	s.signInAs(ownAccount, "holdfast:Read")
	for _, path := range []string{q.page, message} {
		s.get(path).want(200, id, "requires the sqs:ReceiveMessage permission", "<button disabled>", "holdfast:Admin").lacks("secret")
	}
	s.get(q.page+"?text=secr").want(200, "cannot be listed").lacks(id)
	s.get(message + "/body").want(403)
	s.get(message + "/command").want(403)

	s.signInAs("222222222222", "*")
	for _, path := range []string{q.page, q.page + "/tail", q.page + "/tail/events", message, message + "/body"} {
		s.get(path).want(403)
	}
	for _, path := range []string{"/queues", "/search?q=ord", "/messages/" + id} {
		s.get(path).want(200).lacks("orders")
	}
}

func TestCommandSendsTheSameAgain(t *testing.T) {
	const body = "file://x '$(echo y)' \"\\\r\n\t😀\u202e"
	s := newSite(t)
	q := s.queue("orders.fifo", "FifoQueue", "true", "ContentBasedDeduplication", "true")
	id := q.send(body, "MessageGroupId", "g", "MessageAttributes", fieldsOf("b", fieldsOf("DataType", "Binary.x", "BinaryValue", "/w==")))
	line := s.get(q.page+"/messages/"+id+"/command").want(200, "aws --endpoint-url "+s.api).lacks("\n", "\u202e").HTML
	argument, err := exec.CommandContext(t.Context(), "sh", "-c", `aws() { printf %s "$8"; }; `+line).Output()
	s.must(err)
	var input map[string]any
	s.must(json.Unmarshal(argument, &input))
	again := q.page + "/messages/" + s.sqs("SendMessage", input)["MessageId"].(string)
	s.get(again).want(200, "/w==").lacks(id)
	if got := s.get(again + "/body").HTML; got != body {
		t.Errorf("got %q, want %q", got, body)
	}
	large := q.send(strings.Repeat("x", 128<<10), "MessageGroupId", "g")
	s.get(q.page+"/messages/"+large+"/command").want(409, "too large")
}
