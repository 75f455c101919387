package checker_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func on(queue string, tell func(*story)) func(*story) {
	return func(s *story) { tell(s.in(queue)) }
}

// operate adds a half-second operation that pauses or resumes the queue, or parks or unparks a group.
func (s *story) operate(kind history.Kind, group string, at float64, outcome history.Outcome) {
	s.add(history.Operation{Kind: kind, Group: group}, at, at+0.5, outcome)
}

// take adds a receive of one message with a new receipt handle, and returns the delivery.
func (s *story) take(d history.Delivery, count int, at float64) history.Delivery {
	d.Count, d.Handle = count, fmt.Sprint(d.MessageID, "@", at)
	s.receive(at, at+0.5, history.QueueDefault, d)
	return d
}

func (s *story) control(kind history.Kind, d history.Delivery, timeout time.Duration, at float64, outcome history.Outcome) {
	s.add(history.Operation{Kind: kind, Handle: d.Handle, Group: d.Group, Visibility: timeout}, at, at+0.5, outcome)
}

func (s *story) sent(id string, at float64) history.Delivery {
	return out(id, s.send(id, at, at+0.5), 1)
}

func talesOfPauses() []tale {
	paused := func(tell func(*story)) func(*story) {
		return on("controlled", func(s *story) {
			a := s.sent("a", 1)
			tell(s)
			s.drain(30, a)
		})
	}
	poll := func(sentAt float64) func(*story) {
		return on("controlled", func(s *story) {
			s.operate(history.Pause, "", 3, history.OK)
			a := s.sent("a", sentAt)
			s.receive(1, 8, history.QueueDefault, a)
			s.operate(history.Resume, "", 9, history.OK)
			s.drain(30, again(a, 2))
		})
	}
	return []tale{
		{"a receive from a paused queue", paused(func(s *story) { s.operate(history.Pause, "", 2, history.OK) }), "P24-pause"},
		{"a pause with an unknown outcome", paused(func(s *story) { s.operate(history.Pause, "", 2, history.Info) }), ""},
		{"a receive after a resume", paused(func(s *story) {
			s.operate(history.Pause, "", 2, history.OK)
			s.operate(history.Resume, "", 29.9, history.OK)
		}), ""},
		{"a receive after a rejected resume", paused(func(s *story) {
			s.operate(history.Pause, "", 2, history.OK)
			s.operate(history.Resume, "", 3, history.Fail)
		}), "P24-pause"},
		{"a resume that overlaps the pause", paused(func(s *story) {
			s.operate(history.Resume, "", 1.8, history.OK)
			s.operate(history.Pause, "", 2, history.OK)
		}), ""},
		{"an unknown resume excuses a later pause", paused(func(s *story) {
			s.operate(history.Resume, "", 2, history.Info)
			s.operate(history.Pause, "", 3, history.OK)
		}), ""},
		{"an unknown resume does not excuse two pauses", paused(func(s *story) {
			s.operate(history.Resume, "", 2, history.Info)
			s.operate(history.Pause, "", 3, history.OK)
			s.delete(s.take(s.sent("b", 4), 1, 5).Handle, 6, 7, history.OK)
			s.operate(history.Pause, "", 8, history.OK)
		}), "P24-pause"},
		{"a long poll gets a message from before the pause", poll(2), ""},
		{"a long poll gets a message that was sent in the pause", poll(4), "P24-pause"},
	}
}

func talesOfParking() []tale {
	parked := func(tell func(*story, history.Delivery)) func(*story) {
		return on("controlled.fifo", func(s *story) {
			a := s.post("1a", "g", 1, 1, 2)
			tell(s, a)
			s.drain(30, a)
		})
	}
	emptied := func(deletedAt float64) func(*story) {
		return on("controlled.fifo", func(s *story) {
			a := s.take(s.post("1a", "g", 1, 1, 2), 1, 3)
			s.operate(history.Park, "g", 4, history.OK)
			s.delete(a.Handle, deletedAt, deletedAt+0.5, history.OK)
			s.drain(30, s.post("1b", "g", 2, 6, 7))
		})
	}
	return []tale{
		{"a receive from a parked group", parked(func(s *story, _ history.Delivery) { s.operate(history.Park, "g", 3, history.OK) }), "P25-park"},
		{"another group is parked", parked(func(s *story, _ history.Delivery) { s.operate(history.Park, "h", 3, history.OK) }), ""},
		{"a consumer parks a group, and another group is unparked", parked(func(s *story, a history.Delivery) {
			s.control(history.Park, s.take(a, 1, 3), 0, 4, history.OK)
			s.operate(history.Unpark, "h", 5, history.OK)
		}), "P25-park"},
		{"unparking resets the receive count", parked(func(s *story, a history.Delivery) {
			s.control(history.Park, s.take(a, 1, 3), 0, 4, history.OK)
			s.operate(history.Unpark, "g", 5, history.OK)
			s.take(a, 1, 6)
		}), ""},
		{"a parked group became empty", emptied(5), ""},
		{"a parked group was never empty", emptied(8), "P25-park"},
		{"more receives than ParkAfterReceives", on("controlled.fifo", func(s *story) {
			a := s.post("1a", "g", 1, 1, 2)
			for i := range 3 {
				s.take(a, i+1, float64(3+11*i))
			}
			s.drain(40, again(a, 4))
		}), "P25-park"},
		{"an unparked group skips its head", parked(func(s *story, a history.Delivery) {
			s.control(history.Park, s.take(a, 1, 3), 0, 4, history.OK)
			s.operate(history.Unpark, "g", 5, history.OK)
			s.delete(s.take(s.post("1b", "g", 2, 6, 7), 1, 8).Handle, 9, 10, history.OK)
		}), "P8-order"},
		{"a deferred message is overtaken", parked(func(s *story, a history.Delivery) {
			s.control(history.Defer, s.take(a, 1, 3), 20*second, 4, history.OK)
			s.delete(s.take(s.post("1b", "g", 2, 6, 7), 1, 8).Handle, 9, 10, history.OK)
		}), "P8-order"},
	}
}

func talesOfDeferrals() []tale {
	deferred := func(timeout time.Duration, outcome history.Outcome, count, unknownReceives int) func(*story) {
		return on("controlled", func(s *story) {
			a, b := s.sent("a", 1), s.sent("b", 1)
			s.control(history.Defer, s.take(a, 1, 2), timeout, 3, outcome)
			s.control(history.Defer, s.take(b, 1, 4), timeout, 5, outcome)
			for range unknownReceives {
				s.add(history.Operation{Kind: history.Receive, Max: 1, Visibility: second}, 15, 0, history.Info)
			}
			s.drain(30, again(a, count), again(b, count))
		})
	}
	return []tale{
		{"deferred receives do not count", deferred(second, history.OK, 1, 0), ""},
		{"deferred receives count", deferred(second, history.OK, 2, 0), "P26-defer"},
		{"unknown deferrals took effect", deferred(second, history.Info, 1, 0), ""},
		{"unknown deferrals had no effect", deferred(second, history.Info, 2, 0), ""},
		{"rejected deferrals took effect", deferred(second, history.Fail, 1, 0), "P26-defer"},
		{"unknown receives explain the counts", deferred(second, history.OK, 2, 2), ""},
		{"unknown receives explain only one count", deferred(second, history.OK, 2, 1), "P26-defer"},
		{"a deferral ends early", deferred(time.Minute, history.OK, 1, 0), "P4-lease"},
		{"a deferred message is lost", on("controlled", func(s *story) {
			s.control(history.Defer, s.take(s.sent("a", 1), 1, 2), second, 3, history.OK)
			s.drain(30)
		}), "P1-loss"},
	}
}

// invoke adds a half-second invocation that reports success for the first `succeeded` messages.
func (s *story) invoke(at float64, status, succeeded int, messages ...history.Delivery) {
	o := s.add(history.Operation{Kind: history.Invocation, Status: status, Messages: messages}, at, at+0.5, history.OK)
	for _, m := range messages[:succeeded] {
		o.Names = append(o.Names, m.MessageID)
	}
}

func talesOfMappings() []tale {
	const ok = http.StatusOK
	mapped := func(tell func(s *story, a, b history.Delivery)) func(*story) {
		return on("mapped.fifo", func(s *story) {
			a, b := s.post("1a", "g", 1, 1, 2), s.post("1b", "g", 2, 2, 3)
			tell(s, a, b)
			s.add(history.Operation{Kind: history.Count, Phase: history.Drain}, 60, 61, history.OK)
		})
	}
	throttled := func(count int) func(*story) {
		return mapped(func(s *story, a, b history.Delivery) {
			s.invoke(4, http.StatusTooManyRequests, 0, a, b)
			s.invoke(6, ok, 2, again(a, count), again(b, count))
		})
	}
	return []tale{
		{"a failed item is retried", mapped(func(s *story, a, b history.Delivery) {
			s.invoke(4, ok, 1, a, b)
			s.invoke(14, ok, 1, again(b, 2))
		}), ""},
		{"a failed item is deleted", mapped(func(s *story, a, b history.Delivery) { s.invoke(4, ok, 1, a, b) }), "P27-mapping"},
		{"a message is deleted without an invocation", mapped(func(s *story, a, _ history.Delivery) { s.invoke(4, ok, 1, a) }), "P27-mapping"},
		{"a mapping stalls", func(s *story) {
			mapped(func(s *story, a, b history.Delivery) { s.invoke(4, ok, 1, a, b) })(s)
			s.operations[len(s.operations)-1].Visible = 1
		}, "P13-residue"},
		{"a throttled receive does not count", throttled(1), ""},
		{"a throttled receive counts", throttled(2), "P26-defer"},
		{"an event is out of order", mapped(func(s *story, a, b history.Delivery) { s.invoke(4, ok, 2, b, a) }), "P28-mapping-order"},
		{"a failed message is overtaken", mapped(func(s *story, a, b history.Delivery) {
			s.invoke(4, http.StatusInternalServerError, 0, a)
			s.invoke(5, ok, 1, b)
			s.invoke(14, ok, 1, again(a, 2))
		}), "P28-mapping-order"},
		{"a group is in two invocations at once", mapped(func(s *story, a, b history.Delivery) {
			s.invoke(4, ok, 1, a)
			s.invoke(4.2, ok, 1, b)
		}), "P28-mapping-order"},
		{"a message is received again after its successor", mapped(func(s *story, a, b history.Delivery) {
			s.invoke(4, ok, 1, a)
			s.invoke(5, ok, 1, b)
			s.invoke(14, ok, 1, again(a, 2))
		}), "P28-mapping-order"},
		{"a former leader's invocation arrives late", mapped(func(s *story, a, b history.Delivery) {
			s.invoke(14, ok, 1, again(a, 2))
			s.invoke(15, ok, 1, b)
			s.invoke(16, ok, 1, a)
		}), ""},
		{"a mapping reads a paused queue", mapped(func(s *story, a, b history.Delivery) {
			s.operate(history.Pause, "", 3, history.OK)
			s.invoke(6, ok, 3, a, b, s.post("1c", "g", 3, 4, 5))
		}), "P24-pause"},
		{"an invocation arrives after a pause", mapped(func(s *story, a, b history.Delivery) {
			s.operate(history.Pause, "", 3, history.OK)
			s.invoke(6, ok, 2, a, b)
		}), ""},
	}
}

func TestHistoryWithoutControlsMissesTheirMinima(t *testing.T) {
	s := story{queue: "controlled"}
	s.drain(30, s.sent("a", 1))
	s.in("mapped.fifo").invoke(4, http.StatusOK, 1, s.post("1a", "g", 1, 1, 2))
	minima := slices.Concat(checker.ControlMinima(), checker.MappingMinima())
	for i := range minima {
		minima[i].Count = 1
	}
	if missed := s.check().Counters.Missed(minima, true); len(missed) != len(minima) {
		t.Errorf("missed only %v of %v", missed, minima)
	}
}
