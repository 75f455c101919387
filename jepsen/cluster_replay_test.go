package jepsen_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

const (
	replayTopic  = "arn:aws:sns:us-east-1:000000000000:t.fifo"
	replayGroups = 20
)

// replayLoad publishes consecutive numbers, starting at 0, to each message group of a FIFO topic.
type replayLoad struct {
	t    *testing.T
	b    caller
	sent [replayGroups]int
}

// An archive is replayed while 1,000 messages per second are published, and the leader is killed midway. The queue must
// receive every message of each group once and in order. The same holds for a bounded replay's queue, which must
// receive nothing after the ending point.
func TestClusterReplay(t *testing.T) {
	requireAll(t)
	archived, snapshots := 10_000, []string{"--test-mode", "--test-snapshot-entries", "200"}
	if testenv.Long() {
		archived, snapshots = 1_000_000, nil
	}
	c := startTrio(t, snapshots...)
	l := &replayLoad{t: t, b: caller{"http://cluster", &http.Client{Transport: c.balanced(), Timeout: time.Minute}}}
	l.call(snsRequest("CreateTopic", "Name", "t.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ArchivePolicy", "Attributes.entry.2.value", `{"MessageRetentionPeriod":1}`))
	from := l.beginning(replayTopic)
	l.fill(archived / 10)
	bounded, to := l.sent, l.now()
	l.fill(archived)

	stop := l.publishSteadily()
	defer stop()
	leader, began := c.leader(), time.Now()
	l.replay("bounded.fifo", fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q,"EndingPoint":%q}`, from, to))
	subscription := l.replay("all.fifo", fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q}`, from))
	left := awaitReplayed(t, leader.Admin(), archived/2)
	if testenv.Long() && left == 0 {
		t.Error("the replay ended before the failover")
	}
	c.kill(leader)
	c.restart(leader)
	awaitReplayed(t, c.leader().Admin(), archived)
	awaitTrue(t, "the end of the replay", func() bool {
		return between(l.call(subscriptionRead(subscription)), "<key>ReplayStatus</key><value>", "<") == "Completed"
	})
	t.Logf("%d messages replayed in %v; the leader was killed with %d left", archived, time.Since(began), left)
	stop()
	inParallel(t, replayGroups, l.publish) // publish more after the switch from replay to live delivery
	l.check("all.fifo", l.sent)
	l.check("bounded.fifo", bounded)
}

// insist retries a request for up to a minute, to outlast the failover.
func (l *replayLoad) insist(r request) (body []byte, err error) {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if body, err = l.b.call(r); err == nil || time.Now().After(deadline) {
			return body, err
		}
	}
}

func (l *replayLoad) call(r request) []byte {
	l.t.Helper()
	body, err := l.insist(r)
	testenv.Must(l.t, err)
	return body
}

func (l *replayLoad) beginning(topic string) string {
	return between(l.call(snsRequest("GetTopicAttributes", "TopicArn", topic)), "<key>BeginningArchiveTime</key><value>", "<")
}

// now returns a cluster time between the previous publish and the next, by reading a new archive's start time.
func (l *replayLoad) now() string {
	time.Sleep(5 * time.Millisecond) // an EndingPoint excludes its own millisecond
	created := l.call(snsRequest("CreateTopic", "Name", "u.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ArchivePolicy", "Attributes.entry.2.value", `{"MessageRetentionPeriod":1}`))
	time.Sleep(5 * time.Millisecond)
	return l.beginning(between(created, "<TopicArn>", "<"))
}

// publish publishes the next ten numbers of a group.
func (l *replayLoad) publish(group int) error {
	parameters := []string{"TopicArn", replayTopic}
	for i := range 10 {
		entry, text := fmt.Sprintf("PublishBatchRequestEntries.member.%d.", i+1), fmt.Sprintf("%d-%d", group, l.sent[group]+i)
		parameters = append(parameters,
			entry+"Id", text, entry+"Message", text, entry+"MessageDeduplicationId", text, entry+"MessageGroupId", fmt.Sprint(group))
	}
	l.sent[group] += 10
	_, err := l.insist(snsRequest("PublishBatch", parameters...))
	return err
}

// fill publishes until the topic has received total messages.
func (l *replayLoad) fill(total int) {
	inParallel(l.t, replayGroups, func(group int) (err error) {
		for err == nil && l.sent[group] < total/replayGroups {
			err = l.publish(group)
		}
		return err
	})
}

// publishSteadily publishes 1,000 messages a second until stop is called.
func (l *replayLoad) publishSteadily() (stop func()) {
	const every = replayGroups * 10 * time.Millisecond
	ctx, cancel := context.WithCancel(l.t.Context())
	var publishers sync.WaitGroup
	var took [replayGroups][]time.Duration
	began := time.Now()
	for group := range replayGroups {
		publishers.Go(func() {
			for due := began.Add(every * time.Duration(group) / replayGroups); ctx.Err() == nil; due = due.Add(every) {
				time.Sleep(time.Until(due))
				asked := time.Now()
				if err := l.publish(group); err != nil {
					l.t.Error(err)
					return
				}
				took[group] = append(took[group], time.Since(asked))
			}
		})
	}
	return sync.OnceFunc(func() {
		cancel()
		publishers.Wait()
		if all := slices.Sorted(slices.Values(slices.Concat(took[:]...))); len(all) > 0 {
			l.t.Logf("%d messages published in %v: p50 %v, p90 %v", 10*len(all), time.Since(began), all[len(all)/2], all[len(all)*9/10])
		}
	})
}

// replay subscribes a new queue with a ReplayPolicy.
func (l *replayLoad) replay(queue, policy string) (subscription string) {
	l.call(createRequest(queue, object{"FifoQueue": "true", "VisibilityTimeout": "600"}))
	return between(l.call(snsRequest("Subscribe", "TopicArn", replayTopic, "Protocol", "sqs", "Endpoint", "arn:aws:sqs:us-east-1:000000000000:"+queue,
		"Attributes.entry.1.key", "RawMessageDelivery", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ReplayPolicy", "Attributes.entry.2.value", policy)), "<SubscriptionArn>", "<")
}

// awaitReplayed waits until a replay has processed at least done messages, and returns how many are left.
func awaitReplayed(t *testing.T, admin string, done int) (left int) {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); time.Now().Before(deadline); time.Sleep(2 * time.Millisecond) {
		response, err := http.Get(admin + "/topics?stale=true&prefix=t")
		testenv.Must(t, err)
		var topics []struct {
			Archive struct{ Replays []struct{ Done, Left int } }
		}
		err = json.NewDecoder(response.Body).Decode(&topics)
		response.Body.Close()
		testenv.Must(t, err)
		for _, topic := range topics {
			for _, r := range topic.Archive.Replays {
				if r.Done >= done {
					return r.Left
				}
			}
		}
	}
	t.Fatalf("no replay has come to message %d", done)
	return 0
}

// check drains a queue, which must hold the numbers from 0 up to want[g] for each group g, in order.
func (l *replayLoad) check(queue string, want [replayGroups]int) {
	var next [replayGroups]atomic.Int64
	inParallel(l.t, replayGroups, func(int) error {
		for {
			if n, err := l.consume(queue, &next); n == 0 || err != nil {
				return err
			}
		}
	})
	for group := range next {
		if got := int(next[group].Load()); got != want[group] {
			l.t.Errorf("%s: got %d messages of group %d, want %d", queue, got, group, want[group])
		}
	}
}

// consume receives, checks and deletes one batch, and returns its size.
func (l *replayLoad) consume(queue string, next *[replayGroups]atomic.Int64) (int, error) {
	body, err := l.insist(queueRequest("ReceiveMessage", queue, "MaxNumberOfMessages", 10, "WaitTimeSeconds", 1, "ReceiveRequestAttemptId", rand.Text()))
	if err != nil {
		return 0, err
	}
	var got struct {
		Messages []struct{ Body, ReceiptHandle string }
	}
	if err := json.Unmarshal(body, &got); err != nil || len(got.Messages) == 0 {
		return 0, err
	}
	var entries []object
	for _, m := range got.Messages {
		var group, number int64
		if _, err := fmt.Sscanf(m.Body, "%d-%d", &group, &number); err != nil {
			return 0, err
		}
		if want := next[group].Add(1) - 1; number != want {
			return 0, fmt.Errorf("%s: got %s, want number %d", queue, m.Body, want)
		}
		entries = append(entries, object{"Id": m.Body, "ReceiptHandle": m.ReceiptHandle})
	}
	_, err = l.insist(queueRequest("DeleteMessageBatch", queue, "Entries", entries))
	return len(entries), err
}
