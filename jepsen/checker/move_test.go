package checker_test

import "holdfast.internal/jepsen/history"

// in selects the queue for subsequent operations.
func (s *story) in(queue string) *story {
	s.queue = queue
	return s
}

// exhausted wraps tell in a history where message "a" uses up its receives. Its last visibility timeout before it moves
// to the dead-letter queue runs from 3 s to 13 s.
func exhausted(tell func(s *story, body string)) func(*story) {
	return func(s *story) {
		body := s.in("source").send("a", 1, 2)
		s.delivered("a", body, 1, 3, 4)
		tell(s, body)
		s.in("source").drain(50)
	}
}

func talesOfMoves() []tale {
	return []tale{
		{"a dead letter", exhausted(func(s *story, b string) { s.in("dead").drain(30, out("a", b, 2)) }), ""},
		{"one receive too many", exhausted(func(s *story, b string) { s.drain(30, out("a", b, 2)) }), "P7-receives"},
		{"a dead letter that was never received", func(s *story) {
			b := s.in("source").send("a", 1, 2)
			s.drain(20)
			s.in("dead").drain(30, out("a", b, 2))
		}, "P7-receives"},
		{"a dead letter after a receive without an answer", func(s *story) {
			b := s.in("source").send("a", 1, 2)
			s.dropResponse(s.receive(3, 4, second))
			s.drain(20)
			s.in("dead").drain(30, out("a", b, 2))
		}, ""},
		{"a dead letter during its lease", exhausted(func(s *story, b string) { s.in("dead").drain(12, out("a", b, 2)) }), "P13-move"},
		{"a dead letter that never arrives", exhausted(func(s *story, _ string) { s.in("dead").drain(30) }), "P1-loss"},
		{"a dead letter that was deleted in time", exhausted(func(s *story, b string) {
			s.delete("a#1", 5, 6, history.OK)
			s.in("dead").drain(30, out("a", b, 2))
		}), "P11-delete"},
		{"a dead letter that was deleted too late", exhausted(func(s *story, b string) {
			s.delete("a#1", 12, 14, history.OK)
			s.in("dead").drain(30, out("a", b, 2))
		}), ""},
		{"a task makes a new message", exhausted(func(s *story, b string) {
			s.in("dead").add(history.Operation{Kind: history.StartMove}, 20, 0, history.Info)
			s.in("target").drain(30, out("new", b, 1))
		}), ""},
		{"a move without a task", exhausted(func(s *story, b string) { s.in("target").drain(30, out("new", b, 1)) }), "P13-move"},
	}
}
