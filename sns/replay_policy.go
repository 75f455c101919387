package sns

import (
	"time"

	"holdfast.internal/internal/pure/share"
)

// exclusiveEndVersion is the state version from which a new replay excludes its EndingPoint, as at AWS.
const exclusiveEndVersion = 5

// replayWindow is what a ReplayPolicy asks for.
type replayWindow struct {
	start Time
	end   Time // never: no EndingPoint
}

// changeReplay sets the ReplayPolicy; an object without members removes it.
// State.checkReplay and State.followReplayPolicy do the rest.
func (s *subscription) changeReplay(value string) *Error {
	if isEmptyDocument(value) {
		s.put(ReplayPolicy, "")
		return nil
	}
	if _, err := parseReplayPolicy(value); err != nil {
		return err
	}
	text, _ := compactJSON(value) // it was parsed
	s.put(ReplayPolicy, text)
	return nil
}

func parseReplayPolicy(value string) (replayWindow, *Error) {
	w := replayWindow{end: never}
	document, ok := parseMembers(value)
	if !ok {
		return w, Invalid(ReasonDocumentMalformed, ReplayPolicy)
	}
	if kind, _ := plain(document.value("PointType")); kind != "Timestamp" {
		return w, Invalid(ReasonReplayPointType)
	}
	for _, m := range document {
		if m.name != "PointType" && m.name != "StartingPoint" && m.name != "EndingPoint" {
			return w, Invalid(ReasonReplayUnknownMember, m.name)
		}
	}
	if w.start, ok = parsePoint(document.value("StartingPoint")); !ok {
		return w, Invalid(ReasonReplayPoint, "StartingPoint")
	}
	if point := document.value("EndingPoint"); point != "" {
		if w.end, ok = parsePoint(point); !ok || w.end < w.start {
			return w, Invalid(ReasonReplayPoint, "EndingPoint")
		}
	}
	return w, nil
}

// parsePoint reads a JSON string that holds a time of RFC 3339.
func parsePoint(value string) (Time, bool) {
	text, _ := plain(value) // what is no text is no time either
	t, err := time.ParseInLocation(time.RFC3339, text, time.UTC)
	return Time(t.UnixMilli()), err == nil
}

// replayWindow is that of the subscription's ReplayPolicy; false if it has none.
func (s *subscription) replayWindow() (replayWindow, bool) {
	text := s.value(ReplayPolicy)
	if text == "" {
		return replayWindow{}, false
	}
	w, err := parseReplayPolicy(text)
	return w, err == nil
}

// checkReplay checks that the replay which a subscription asks for, if any, can start now.
func (s *State) checkReplay(version uint32, t *topic, sub *subscription, pending bool) *Error {
	w, ok := sub.replayWindow()
	switch {
	case !ok:
		return nil
	case !t.archives():
		return Invalid(ReasonReplayNeedsArchive)
	case pending:
		return Invalid(ReasonReplayPending)
	case w.start < wholeSeconds(t.archive.cutoff(s.now)) || w.start > s.now:
		return Invalid(ReasonReplayPoint, "StartingPoint")
	}
	running := share.Count(s.Replays(), func(k ReplayKey) string { return k.Topic.Account })
	if r := t.replayOf(sub.id); (r == nil || !r.running) && share.Limit(MaxReplays).Free(version, running, t.key.Account) == 0 {
		return Refuse(ReplayLimitExceeded, ReasonTooManyReplays, MaxReplays)
	}
	return nil
}

// wholeSeconds cuts the milliseconds off, as many clients do with BeginningArchiveTime.
func wholeSeconds(t Time) Time { return t - t%1000 }

// followReplayPolicy starts or stops the replay of a subscription whose ReplayPolicy was set.
func (s *State) followReplayPolicy(at *Moment, t *topic, sub *subscription) {
	if w, ok := sub.replayWindow(); ok {
		if w.end != never && at.Version >= exclusiveEndVersion {
			w.end-- // a replay stores the last millisecond that it delivers
		}
		s.startReplay(t, sub, w)
	} else if r := t.replayOf(sub.id); r != nil {
		s.cutReplay(t, r, ReplayStopped)
	}
}

// withReplayStatus adds ReplayStatus to the attributes of a subscription with a ReplayPolicy.
func (t *topic) withReplayStatus(set attributes, id SubscriptionID, now Time) attributes {
	r := t.replayOf(id)
	if r == nil || r.phase == ReplayStopped {
		return set
	}
	return set.with(ReplayStatus, r.phaseAt(now).String())
}
