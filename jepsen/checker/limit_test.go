package checker_test

import "holdfast.internal/jepsen/history"

// talesOfLimits returns test cases for receive limits and for batches.
func talesOfLimits() []tale {
	full := func(tell func(*story)) func(*story) {
		return func(s *story) {
			b := s.in("strict").send("a", 1, 2)
			s.delivered("a", b, 1, 3, 4)
			tell(s)
			s.drain(30, out("a", b, 2))
		}
	}
	latePolls := func(count int) func(*story) {
		return func(s *story) {
			for i := range count {
				s.receive(float64(5*i), float64(5*i+4), second).Wait = second
			}
			s.drain(60)
		}
	}
	return []tale{
		{"OverLimit at the limit", full(func(s *story) { s.ask(history.Receive, 5, history.OverLimit) }), ""},
		{"OverLimit after the lease", full(func(s *story) { s.ask(history.Receive, 20, history.OverLimit) }), "P22-limits"},
		{"OverLimit after a receive without an answer", full(func(s *story) {
			s.dropResponse(s.receive(18, 19, 5*second))
			s.ask(history.Receive, 20, history.OverLimit)
		}), ""},
		{"such a receive fills no empty queue", func(s *story) {
			s.dropResponse(s.in("strict").receive(18, 19, 5*second))
			s.ask(history.Receive, 20, history.OverLimit)
			s.drain(30)
		}, "P22-limits"},
		{"OverLimit to a long poll", full(func(s *story) { s.ask(history.Receive, 5, history.OverLimit).Wait = second }), "P22-limits"},
		{"more in flight than the limit", full(func(s *story) { s.drain(7, out("b", s.send("b", 5, 6), 1)) }), "P22-limits"},
		{"a few late polls", latePolls(9), ""},
		{"all polls are late", latePolls(10), "P22-limits"},
		{"an entry without a result", func(s *story) {
			s.add(history.Operation{Kind: history.Delete, Batch: 1, Error: history.NoResult}, 1, 0, history.Info)
		}, "P21-batch"},
		{"entries of a group change places", fifo(func(s *story) {
			a, b := s.post("1a", "g", 2, 1, 2), s.post("1b", "g", 1, 1, 2)
			s.operations[0].Batch, s.operations[1].Batch = 2, 2
			s.drain(30, b, a)
		}), "P21-batch"},
	}
}
