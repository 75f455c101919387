package checker_test

import (
	"slices"
	"testing"

	"holdfast.internal/jepsen/history"
)

func talesOfQueues() []tale {
	made := func(tell func(*story)) func(*story) {
		return func(s *story) {
			s.in("new-1").ask(history.CreateQueue, 1, "").Body = "1"
			tell(s)
		}
	}
	listed := func(names ...string) func(*story) {
		return made(func(s *story) { s.in("new-").ask(history.ListQueues, 3, "").Names = names })
	}
	readAfterUnknownWrite := func(values ...string) func(*story) {
		return made(func(s *story) {
			s.add(history.Operation{Kind: history.Set, Body: "2"}, 3, 0, history.Info)
			for i, value := range values {
				s.ask(history.Get, float64(5+2*i), "").Value = value
			}
		})
	}
	return []tale{
		{"a write without an answer never takes effect", readAfterUnknownWrite("1", "1"), ""},
		{"a write without an answer takes effect late", readAfterUnknownWrite("1", "2"), ""},
		{"a write without an answer is undone", readAfterUnknownWrite("2", "1"), "P16-queues"},
		{"an outdated refusal", made(func(s *story) { s.ask(history.Get, 3, history.NoSuchQueue) }), "P16-queues"},
		{"a queue vanishes", func(s *story) { s.ask(history.Send, 3, history.NoSuchQueue) }, "P16-queues"},
		{"a list shows a queue", listed("new-1"), ""},
		{"a list leaves a queue out", listed(), "P16b-queue-lists"},
		{"a list shows a queue that nobody made", listed("new-1", "new-2"), "P16b-queue-lists"},
	}
}

func TestSearchNamesTheFirstImpossibleResponse(t *testing.T) {
	s := story{queue: "new-1"}
	s.ask(history.CreateQueue, 1, "")
	s.ask(history.Get, 3, history.NoSuchQueue).Node = "n2"
	s.ask(history.Get, 5, history.NoSuchQueue).Node = "n3"
	got := s.check().Violations
	if len(got) != 1 || got[0].Node != "n2" || got[0].Time != 4*second || !slices.Equal(got[0].Operations, []int64{0, 1}) {
		t.Errorf("got %+v", got)
	}
}
