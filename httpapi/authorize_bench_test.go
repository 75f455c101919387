package httpapi_test

import (
	"testing"

	"holdfast.internal/sqs"
)

func BenchmarkDecideSendMessage(b *testing.B) {
	w := newWorld(b)
	w.queueSays(says("Allow", "sqs:SendMessage", about(accountB)))
	decide := w.server.Decider(w.b.key.ID, sqs.QueueKey{Account: accountA, Name: "q"})
	b.ReportAllocs()
	for b.Loop() {
		if err := decide(); err != nil {
			b.Fatal(err)
		}
	}
}
