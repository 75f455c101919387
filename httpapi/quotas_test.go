package httpapi_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
)

func TestQuotas(t *testing.T) {
	var observed lockedBuffer
	var elapsed atomic.Int64
	w := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) {
		c.OverQuota = func(account, quota string) { fmt.Fprint(&observed, account[:1], quota, " ") }
		c.Now = func() time.Time { return time.Unix(1, elapsed.Load()) }
	})
	w.change(iam.UpdateAccount{ID: accountA, Quotas: &iam.Quotas{Queues: 1, Topics: 1}})
	w.full.call(sqsJSON, "CreateQueue", "QueueName", "more").expect(t, 403, "#OverLimit", accountA+" has reached its quota of queues, which is 1")
	w.full.call(sqsQuery, "CreateQueue", "QueueName", "more").expect(t, 403, "<Code>OverLimit<")
	w.full.call(snsQuery, "CreateTopic", "Name", "more").expect(t, 403, "<Code>TopicLimitExceeded<")
	w.b.call(sqsJSON, "CreateQueue", "QueueName", "more").expect(t, 200)

	w.change(iam.UpdateAccount{ID: accountA, Quotas: &iam.Quotas{Rate: 4}})
	forger := w.full
	forger.key.Secret = "guessed"
	for _, stranger := range []actor{forger, w.nobody, w.b} {
		stranger.call(sqsJSON, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "m")
	}
	w.none.call(sqsJSON, "ListQueues") // authorized twice, but counted against the quota once
	for _, step := range []struct {
		after   time.Duration
		allowed int
	}{{0, 3}, {250 * time.Millisecond, 1}, {time.Hour, 4}} {
		elapsed.Add(int64(step.after))
		for range step.allowed {
			w.full.call(sqsQuery, "ListQueues").expect(t, 200)
		}
		r := w.full.call(sqsJSON, "ListQueues").expect(t, 403, "#RequestThrottled", "request rate quota")
		if got := r.header["x-holdfast-outcome"]; got != "not-applied" {
			t.Errorf("got outcome %q, want not-applied", got)
		}
	}
	w.full.call(snsQuery, "ListTopics").expect(t, 400, "<Code>Throttling<")
	w.full.call(stsQuery, "GetCallerIdentity").expect(t, 200)
	w.b.call(snsQuery, "ListTopics").expect(t, 200)
	if got, want := observed.String(), "1queues 1queues 1topics 1rate 1rate 1rate 1rate "; got != want {
		t.Errorf("observed %q, want %q", got, want)
	}
}

func TestFullQueueIsNamedOnlyToItsOwnAccount(t *testing.T) {
	w := newWorld(t)
	const queueARN = "arn:aws:sqs:us-east-1:" + accountA + ":q"
	w.queueSays(`{"Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},"Action":"sqs:SendMessage","Resource":"` + queueARN + `"}`)
	w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", queueARN).expect(t, 200)
	w.full.call(snsQuery, "AddPermission", "TopicArn", worldTopic, "Label", "b", "AWSAccountId.member.1", accountB, "ActionName.member.1", "Publish").expect(t, 200)
	w.change(iam.SetStorageQuotas{ID: accountA, Quotas: iam.StorageQuotas{QueueMessages: 1}})
	publish := []string{"TopicArn", worldTopic, "Message", "m"}
	w.b.call(snsQuery, "Publish", publish...).expect(t, 200)
	w.full.call(snsQuery, "Publish", publish...).expect(t, 403, "<Code>OverLimit<", accountA+"/q")
	w.b.call(snsQuery, "Publish", publish...).expect(t, 403, "<Code>OverLimit<", "A subscribed queue outside account "+accountB)
}
