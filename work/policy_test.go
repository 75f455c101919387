package work_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

func (f *fixture) setAttribute(name, value string) {
	testenv.Value(f.SQS.SetQueueAttributes(f.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &f.queue, Attributes: map[string]string{name: value}}))
}

func (f *fixture) setRedrivePolicy(target string, maxReceiveCount int) {
	f.setAttribute("RedrivePolicy", fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, f.QueueARN(target), maxReceiveCount))
}

func TestPermanentFailureParksIfParkingWasJustSet(t *testing.T) {
	inBubble(t, "q.fifo", 10, func(f *fixture) {
		f.send("a1", "a2")
		f.runFor(time.Minute, work.Options{}, func(context.Context, *work.Message) error {
			f.setAttribute("ParkAfterReceives", "3")
			return work.Permanent(nil)
		})
		expect(f, "calls", len(f.calls()), 1)
		expect(f, "counts", f.counts(), counts{}) // parked messages count as delayed
	})
}

func TestFIFOMessageIsNotDeadLetteredByACachedPolicy(t *testing.T) {
	inBubble(t, "q.fifo", 10, func(f *fixture) {
		f.send("a")
		reads := 0
		f.intercept = func(_ context.Context, input any, send func() error) error {
			if _, ok := input.(*sqs.GetQueueAttributesInput); ok {
				if reads++; reads > 1 {
					return errDenied
				}
			}
			return send()
		}
		f.runFor(11*time.Second, work.Options{MaxMessages: 1}, returns(work.Permanent(nil)))
		expect(f, "counts", f.counts(), counts{visible: 1})
	})
}

func TestDeadLetterIsCopiedToTheCurrentQueue(t *testing.T) {
	inBubble(t, "q", 10, func(f *fixture) {
		current := "current"
		testenv.Value(f.SQS.CreateQueue(f.Context(), &sqs.CreateQueueInput{QueueName: &current}))
		f.withoutExtensions()
		f.send("m")
		f.runFor(time.Second, work.Options{}, func(context.Context, *work.Message) error {
			f.setRedrivePolicy(current, 10)
			return work.Permanent(nil)
		})
		expect(f, "counts", f.counts(), counts{})
		expect(f, "dead letters", len(f.receive(current)), 1)
	})
}

func TestLastAttemptIsConfirmedBeforeTheHandlerRuns(t *testing.T) {
	inBubble(t, "q", 1, func(f *fixture) {
		_, stop := f.start(work.Options{}, returns(nil))
		time.Sleep(5 * time.Second)
		f.setRedrivePolicy(f.dead, 10)
		f.send("m")
		time.Sleep(5 * time.Second)
		stop()
		expect(f, "last attempt", f.calls()[0].LastAttempt, false)
	})
}
