package console_test

import (
	"testing"
	"time"

	"holdfast.internal/raftfsm"
)

func TestDeleteSubscriptionAndTopic(t *testing.T) {
	s := newNews(t)
	confirmation := s.followLast(s.get(newsPath), "/delete").want(200, "endpoint sport", "0 pending deliveries")
	for range 2 { // simulates a double click
		s.submit(confirmation).want(200, "Subscription deleted")
	}
	s.get(newsPath).want(200, "has no subscriptions")

	s.apply(raftfsm.SetSetting{Name: "lambda", Value: "ship=http://127.0.0.1:1/"})
	s.subscribeToNews("lambda", "arn:aws:lambda:us-east-1:"+ownAccount+":function:ship")
	s.sns("Publish", "TopicArn", newsARN, "Message", "m")
	confirmation = s.click(s.get(newsPath).want(200, "function?account="+ownAccount+"&name=ship"), "Delete…").want(200, "1 subscription and 1 pending delivery.")
	s.submit(confirmation, "Confirmation", "new").want(400).pointsAt(t, "Confirmation")
	for range 2 {
		s.submit(confirmation, "Confirmation", "news").want(200, "Topic deleted")
	}
	s.get(newsPath).want(404)

	s.skip(time.Second)
	s.sns("CreateTopic", "Name", "news")
	s.submit(confirmation, "Confirmation", "news").want(409, "recreated")
	s.subscribeToNews("sqs", queuesAt+"sport")
	confirmation = s.followLast(s.get(newsPath), "/delete")
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "holdfast:Read")
	s.submit(s.get(newsPath+"/delete"), "Confirmation", "news").want(403, "DeleteTopic")
	s.submit(confirmation).want(403, "Unsubscribe")
	s.get(newsPath).want(200, "<button disabled>Delete…", ">sport</a>")
}
