package sqs

import (
	"math"
	"strconv"
	"time"

	"holdfast.internal/pure/fields"
)

// PausedForever is the end of a pause that lasts until the queue is resumed.
const PausedForever = never

const (
	// pauseForever is the value of settings.pausedUntil for a pause without an end.
	pauseForever = math.MaxUint32
	// earliestPause is the lowest accepted Unix time (in 2001). A lower number was meant as a duration, and accepting
	// it would silently pause nothing.
	earliestPause = 1_000_000_000
)

// Paused reports whether receives from a queue are paused at now. It is read-only.
func (s *State) Paused(key QueueKey, now Time) bool {
	q := s.queues[key]
	return q != nil && q.settings.pauseEnd(now) != 0
}

// pauseEnd returns the time at which the pause ends, or 0 if the queue is not paused at now.
func (s *settings) pauseEnd(now Time) Time {
	switch end := Time(s.pausedUntil) * 1000; {
	case s.pausedUntil == pauseForever:
		return PausedForever
	case end > now:
		return end
	}
	return 0
}

// at returns the settings as clients see them at now, with an ended pause cleared.
func (s *settings) at(now Time) *settings {
	if s.pausedUntil == 0 || s.pauseEnd(now) != 0 {
		return s
	}
	resumed := *s
	resumed.pausedUntil = 0
	return &resumed
}

// pauseValue is the attributeValue of PausedUntil, which is seconds since the Unix epoch, "forever", or 0.
type pauseValue struct{}

// canonical normalizes a PausedUntil value, which may also be given in RFC 3339. It accepts times in the past, so that
// a delayed request or an import does not fail.
func (pauseValue) canonical(text string) (string, bool) {
	if text == "forever" {
		return text, true
	}
	seconds, err := strconv.ParseUint(text, 10, 64)
	if t, invalid := time.ParseInLocation(time.RFC3339, text, time.UTC); invalid == nil {
		seconds, err = uint64(t.Unix()), nil
	}
	return strconv.FormatUint(seconds, 10), err == nil && (seconds == 0 || earliestPause <= seconds && seconds < pauseForever)
}

func (pauseValue) set(s *settings, a *Attribute) bool {
	if a.Value == "forever" {
		s.pausedUntil = pauseForever
		return true
	}
	seconds, err := strconv.ParseUint(a.Value, 10, 32)
	s.pausedUntil = uint32(seconds)
	return err == nil
}

func (pauseValue) get(s *settings) Attribute {
	if s.pausedUntil == pauseForever {
		return Attribute{Value: "forever"}
	}
	return Attribute{Value: strconv.FormatUint(uint64(s.pausedUntil), 10)}
}

func (pauseValue) walk(f *fields.Walk, s *settings) { s.pausedUntil = f.U32(s.pausedUntil) }
