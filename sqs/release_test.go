package sqs_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// releaseModel is the expected state of a message after the receives and releases so far.
type releaseModel struct {
	count, requests int // requests counts the unreleased requests that share the latest receipt
	latest          sqs.Receipt
	hiddenUntil     sqs.Time
}

// Each run has a replica that is restored from its snapshot after every command.
func TestReleasedReceivesDoNotCount(t *testing.T) {
	for seed := range uint64(30) {
		random, name := rand.New(rand.NewPCG(seed, 0)), []string{"r", "r.fifo"}[seed%2]
		q, p, replica := key(name), newPlayer(t), newPlayer(t)
		p.at.Version, replica.at.Version = sqs.ReleaseVersion, sqs.ReleaseVersion
		do := func(c sqs.Command) sqs.Result {
			replica.at.Now = p.at.Now
			replica.do(c)
			replica.restore()
			result := p.do(c)
			if !bytes.Equal(p.encoding(), replica.encoding()) {
				t.Fatalf("seed %d: the restored replica differs after %+v", seed, c)
			}
			return result
		}
		create := sqs.CreateQueue{Queue: q}
		if sqs.IsFIFO(name) {
			create.Attributes = []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}
		}
		do(create)
		for i := range 6 {
			e := sqs.SendEntry{Size: 1, Delay: sqs.QueueDefault}
			if sqs.IsFIFO(name) {
				e.GroupID, e.DeduplicationID = fmt.Sprint(i%3), fmt.Sprint(i)
			} else if seed%4 == 0 {
				e.GroupID = fmt.Sprint(i % 3)
			}
			do(sqs.SendMessageBatch{Queue: q, Entries: []sqs.SendEntry{e}})
		}

		model := map[uint64]releaseModel{}
		var open []sqs.ReleaseMessages
		for range 200 {
			p.at.Now += sqs.Time(1 + random.IntN(400))
			if len(open) == 0 || random.IntN(2) == 0 {
				c := sqs.ReceiveMessage{Queue: q, MaxMessages: 2, VisibilityTimeout: time.Duration(random.IntN(3)) * time.Second}
				if sqs.IsFIFO(name) && random.IntN(2) == 0 {
					c.AttemptID, c.VisibilityTimeout = "a", time.Second
				}
				release := sqs.ReleaseMessages{Queue: q, AttemptID: c.AttemptID}
				for _, r := range do(c).(sqs.ReceiveMessageResult).Messages {
					m := model[r.Receipt.Sequence]
					if m.latest != r.Receipt {
						if m.hiddenUntil > p.at.Now {
							t.Fatalf("seed %d: received %+v, which is hidden", seed, r)
						}
						m.count, m.requests, m.latest = m.count+1, 0, r.Receipt
					}
					if r.ReceiveCount != m.count {
						t.Fatalf("seed %d: got %+v, want the count %d", seed, r, m.count)
					}
					m.requests, m.hiddenUntil = m.requests+1, p.at.Now.Add(c.VisibilityTimeout)
					model[r.Receipt.Sequence] = m
					release.Receipts = append(release.Receipts, r.Receipt)
				}
				open = append(open, release)
				continue
			}
			i := max(0, len(open)-1-random.IntN(3))
			c := open[i]
			open = slices.Delete(open, i, i+1)
			for k, err := range do(c).(sqs.BatchResult).Errors {
				receipt := c.Receipts[k]
				m := model[receipt.Sequence]
				current, held := m.latest == receipt, m.hiddenUntil > p.at.Now
				if current {
					m.requests--
				}
				switch released := err == nil; {
				case released && (!current || held && m.requests > 0), !released && current && m.requests == 0 && (c.AttemptID == "" || !held):
					t.Fatalf("seed %d: got %v for %+v of %+v", seed, err, receipt, m)
				case released && m.requests >= 0:
					m.count, m.requests = m.count-1, -1 // further releases change nothing
					m.hiddenUntil = 0
				}
				model[receipt.Sequence] = m
			}
		}
	}
}
