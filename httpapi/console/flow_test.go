package console_test

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/services"
	"holdfast.internal/sqs"
)

func TestMapHidesTheAddressesOfEndpoints(t *testing.T) {
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	s.queue("inbox")
	s.sns("Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+ownAccount+":news", "Protocol", "sqs", "Endpoint", "arn:aws:sqs:us-east-1:"+ownAccount+":inbox")
	s.sns("Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+ownAccount+":news", "Protocol", "sms", "Endpoint", "+15555550100")
	s.skip(time.Second)
	s.get("/map").want(200, "Sends to queue inbox", "Sends to SMS 1 endpoint").lacks("5555550100")
	s.get("/queues/"+ownAccount+"/inbox").want(200, "<h2>Flow</h2>", "1 more connected").lacks("SMS")
	s.poll("/queues/"+ownAccount+"/inbox").want(200, "0 available", "0 in flight")
}

func TestMissingBoxLeadsToTheFormThatCreatesIt(t *testing.T) {
	s := newSite(t)
	const arn = "arn:aws:sqs:us-east-1:" + ownAccount + ":"
	s.sns("CreateTopic", "Name", "news.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true")
	s.sns("Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+ownAccount+":news.fifo", "Protocol", "sqs", "Endpoint", arn+"gone.fifo")
	s.skip(time.Second)
	path := "/queues/create?account=" + ownAccount + "&name=gone.fifo"
	s.get("/map").want(200, "does not exist", `href=".`+html.EscapeString(path))
	s.submit(s.get(path)).want(200, "Queue created")
	s.skip(time.Second)
	s.get("/map?match="+arn+"gone.fifo").want(200, "Sends to queue gone.fifo").lacks("does not exist")
}

func TestMapJoinsAlarmsToWhatTheyWatch(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("inbox")
	s.sns("CreateTopic", "Name", "news")
	for name, metric := range map[string][3]string{
		"deep": {"AWS/SQS", "QueueName", "inbox"}, "quiet": {"AWS/SNS", "TopicName", "news"},
		"custom": {"Shop", "QueueName", "inbox"}, "stale": {"AWS/SQS", "QueueName", "absent"},
	} {
		s.cloudWatch("PutMetricAlarm", fmt.Sprintf(`{"AlarmName":%q,"Namespace":%q,"MetricName":"M","Dimensions":[{"Name":%q,"Value":%q}],
			"Statistic":"Sum","Period":60,"EvaluationPeriods":1,"Threshold":1,"ComparisonOperator":"GreaterThanThreshold"}`, name, metric[0], metric[1], metric[2]))
	}
	s.skip(time.Second)
	s.get("/map").want(200, "Watched by alarm deep", "Watched by alarm quiet", "end in a ring").lacks("Watched by alarm custom", "Watched by alarm stale", "Sends to")
	s.get(q.page+"/delete").want(200, "watches it").lacks("consumes it")
}

func TestRatesOnOnePathAgreeFromTheStart(t *testing.T) {
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	s.queue("inbox")
	s.sns("Subscribe", "TopicArn", newsARN, "Protocol", "sqs", "Endpoint", "arn:aws:sqs:us-east-1:"+ownAccount+":inbox")
	s.skip(20 * time.Second)
	s.get("/map").want(200, ">0 published<", ">0 sent<")
	for range 10 {
		s.sns("Publish", "TopicArn", newsARN, "Message", "m")
	}
	s.skip(5 * time.Second)
	s.get("/map").want(200, " published/s", " sent/s")
}

// BenchmarkMapOfManyQueues reports the map's time to first byte relative to the queue list's, in alternating turns.
func BenchmarkMapOfManyQueues(b *testing.B) {
	s := newSite(b)
	for i := range 10_000 {
		c := sqs.CreateQueue{Queue: sqs.QueueKey{Account: ownAccount, Name: fmt.Sprint("q", i)}}
		if i%2 == 1 {
			policy := fmt.Sprintf(`{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:%s:q%d","maxReceiveCount":5}`, ownAccount, i-1)
			s.sqs("CreateQueue", map[string]any{"QueueName": c.Queue.Name, "Attributes": map[string]string{"RedrivePolicy": policy}})
		} else {
			s.apply(c)
		}
	}
	firstByte := func(path string) time.Duration {
		began := time.Now()
		request, _ := http.NewRequestWithContext(b.Context(), http.MethodGet, s.admin+"/console"+path, nil)
		response, err := s.browser.Do(request)
		took := time.Since(began)
		s.must(err)
		defer response.Body.Close()
		if body, _ := io.ReadAll(response.Body); !strings.Contains(string(body), ">q1<") {
			b.Fatalf("%s: got %s", path, body)
		}
		return took
	}
	var list, flow time.Duration
	for b.Loop() {
		list += firstByte("/queues")
		flow += firstByte("/map")
	}
	b.ReportMetric(float64(flow)/float64(list), "map/list")
}

func TestFirstMapShowsABusyQueueThatIsDrained(t *testing.T) {
	s := newSite(t)
	for i := range 50 {
		s.apply(sqs.CreateQueue{Queue: sqs.QueueKey{Account: ownAccount, Name: fmt.Sprint("idle", i)}})
	}
	q := s.newQueue("working", nil)
	q.send("a")
	s.apply(sqs.PurgeQueue{Queue: q.key})
	s.skip(5 * time.Second)
	s.get("/map").want(200, ">working<", " sent/s")
	s.skip(2 * time.Second)
	s.get("/map").want(200, ">working<")
}

func TestMapCountsOneEventInTheSingular(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.submit(s.get("/bus/send"+defaultBusQuery), "source", "shop", "type", "order").want(200)
	s.get("/map").want(200, ">1 event<")
}
