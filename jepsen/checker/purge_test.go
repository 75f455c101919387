package checker_test

import (
	"net/http"
	"time"

	"holdfast.internal/jepsen/history"
)

// ask adds a one-second operation that fails with the error code, or succeeds if code is "".
func (s *story) ask(kind history.Kind, at float64, code string) *history.Operation {
	if code == "" {
		return s.add(history.Operation{Kind: kind}, at, at+1, history.OK)
	}
	return s.add(history.Operation{Kind: kind, Status: http.StatusBadRequest, Error: code}, at, at+1, history.Fail)
}

func talesOfPurges() []tale {
	around := func(kind history.Kind, sent float64, survives bool) func(*story) {
		return func(s *story) {
			s.ask(kind, 5, "")
			if b := s.send("a", sent, sent+1); survives {
				s.drain(30, out("a", b, 1))
			}
		}
	}
	twice := func(at float64, code string, stall time.Duration) func(*story) {
		return func(s *story) {
			s.in("strict").ask(history.Purge, 1, "")
			s.add(history.Operation{Kind: history.Stall, Wait: stall}, 10, 10, history.OK)
			s.ask(history.Purge, at, code)
		}
	}
	return []tale{
		{"a purge removes what was there", around(history.Purge, 1, false), ""},
		{"a message outlives a purge", around(history.Purge, 1, true), "P12-purge"},
		{"a message outlives its queue", around(history.DeleteQueue, 1, true), "P12-purge"},
		{"a send during a purge may stay", around(history.Purge, 4.5, true), ""},
		{"a purge removes what came later", around(history.Purge, 7, false), "P1-loss"},
		{"a second purge is refused", twice(5, history.PurgeInProgress, 0), ""},
		{"a second purge is let through", twice(5, "", 0), "P12-purge"},
		{"purges are refused for too long", twice(16, history.PurgeInProgress, 0), "P12-purge"},
		{"a machine that stood still excuses that", twice(16, history.PurgeInProgress, 3*second), ""},
	}
}
