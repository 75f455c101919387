package console_test

import (
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"testing"
	"time"
)

// wantPollToFit checks that the JSON poll response for path has the same rows as the page, and a value for each live
// cell.
func (s *site) wantPollToFit(path string) {
	s.t.Helper()
	var poll struct {
		Cells map[string]string
		Rows  []string
	}
	s.must(json.Unmarshal([]byte(s.poll(path).want(200).HTML), &poll))
	var rows []string
	for _, found := range regexp.MustCompile(`data-(live|row)="([^"]*)"`).FindAllStringSubmatch(s.get(path).HTML, -1) {
		if key := html.UnescapeString(found[2]); found[1] == "row" {
			rows = append(rows, key)
		} else if poll.Cells[key] == "" {
			s.t.Errorf("%s: got no text for %q", path, key)
		}
	}
	if !slices.Equal(poll.Rows, rows) {
		s.t.Errorf("%s: got the rows %q, want %q", path, poll.Rows, rows)
	}
}

func TestOverviewOfAFreshNode(t *testing.T) {
	s := newSite(t)
	s.get("/").want(200, "No problems found", "Console sign-in disabled", "--endpoint-url "+s.api).lacks(`class="findings"`)
	s.wantPollToFit("/")
}

func TestOverviewOfDeadLetters(t *testing.T) {
	s := newSite(t)
	const arn = "arn:aws:sqs:us-east-1:" + ownAccount + ":orders"
	dead := s.sqs("CreateQueue", map[string]any{"QueueName": "orders-dead"})["QueueUrl"]
	s.sqs("CreateQueue", map[string]any{"QueueName": "orders", "Attributes": map[string]string{
		"RedrivePolicy": `{"maxReceiveCount":1,"deadLetterTargetArn":"` + arn + `-dead"}`,
	}})
	var entries []map[string]string
	for i := range 10 {
		entries = append(entries, map[string]string{"Id": fmt.Sprint(i), "MessageBody": "x"})
	}
	for range 10 {
		s.sqs("SendMessageBatch", map[string]any{"QueueUrl": dead, "Entries": entries})
	}
	s.get("/").want(200, "Problems with 1 queue", "All nodes are healthy", `href="./queues/`+ownAccount+`/orders-dead"`, "since <time", "holdfast queue").
		lacks("redrive tasks")
	s.wantPollToFit("/")
	s.get("/findings?only=advice").want(200, "few-receives")

	s.sqs("StartMessageMoveTask", map[string]any{"SourceArn": arn + "-dead", "DestinationArn": arn, "MaxNumberOfMessagesPerSecond": 1})
	s.skip(3 * time.Second)
	s.get("/").want(200, "Running redrive tasks", " of 100")

	s.signInAs(ownAccount, "holdfast:Read")
	s.get("/").want(200, "Running redrive tasks").lacks("Nodes ready", "./cluster")
	s.get("/cluster").want(403)
	s.signInAs("222222222222", "*")
	s.get("/").want(200, "No problems found", "that you may view").lacks("orders")
	s.signInAs(ownAccount, "sqs:*")
	s.get("/").want(403, "holdfast:Read").lacks("orders")
}

func TestOverviewOfMuchTrouble(t *testing.T) {
	s := newSite(t)
	for i := range 27 {
		queue := s.sqs("CreateQueue", map[string]any{"QueueName": fmt.Sprintf("q%02d", i)})["QueueUrl"]
		s.sqs("SendMessage", map[string]any{"QueueUrl": queue, "MessageBody": "x"})
	}
	s.skip(time.Hour)
	s.get("/").want(200, "<title>27 findings", "Problems with at least 25 queues", ">2</span> more")
	s.get("/findings").want(200, "q00", "q26")
}

func TestOverviewTotalsAndFixesDependOnTheCaller(t *testing.T) {
	s := newSite(t)
	orders := s.queue("dead").source("orders")
	orders.send("x")
	orders.fail(2)
	s.submit(s.get("/queues/create"), "Name", "other", "Account", "222222222222").want(200)
	s.confirm(s.get("/queues/222222222222/other/send"), "body", "x").want(200)
	s.skip(time.Minute)
	s.get("/").want(200, "Throughput (messages/s), on a scale", ">Start DLQ redrive</a>")
	s.get("/findings?only=advice").want(200, `/orders/edit">Edit queue</a>`)
	s.state("/history").want(200, `"visible":[2]`)
	s.state("/history?account=222222222222").want(200, `"visible":[1]`)

	s.signInAs(ownAccount, "holdfast:Read")
	s.get("/").want(200, "Throughput (messages/s), on a scale", `"queues">2<`, `"visible">1<`, "dead-letters").lacks("Start DLQ redrive")
	s.get("/findings?only=advice").want(200, "few-receives").lacks("Edit queue")
	s.wantPollToFit("/")
}
