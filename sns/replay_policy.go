package sns

import (
	"time"

	"holdfast.internal/internal/pure/share"
)

// exclusiveEndVersion is the state version from which a new replay excludes its EndingPoint, as at AWS.
const exclusiveEndVersion = 5

// replayWindow is the time range that a ReplayPolicy requests.
type replayWindow struct {
	start Time
	end   Time // the constant never if the policy has no EndingPoint
}

// changeReplay sets the ReplayPolicy, or removes it if value is an empty JSON object. State.checkReplay and
// State.followReplayPolicy then validate and start the replay.
func (s *subscription) changeReplay(value string) *Error {
	if isEmptyDocument(value) {
		s.put(ReplayPolicy, "")
		return nil
	}
	if _, err := parseReplayPolicy(value); err != nil {
		return err
	}
	text, _ := compactJSON(value) // cannot fail: value was parsed above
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

// parsePoint parses a JSON string that holds an RFC 3339 time.
func parsePoint(value string) (Time, bool) {
	text, _ := plain(value) // a non-string yields "", which fails to parse below
	t, err := time.ParseInLocation(time.RFC3339, text, time.UTC)
	return Time(t.UnixMilli()), err == nil
}

// replayWindow returns the time range of the subscription's ReplayPolicy, or false if it has no such policy.
func (s *subscription) replayWindow() (replayWindow, bool) {
	text := s.value(ReplayPolicy)
	if text == "" {
		return replayWindow{}, false
	}
	w, err := parseReplayPolicy(text)
	return w, err == nil
}

// checkReplay returns an error if the subscription has a ReplayPolicy whose replay cannot start now.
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

// wholeSeconds truncates t to whole seconds, as many clients do with BeginningArchiveTime.
func wholeSeconds(t Time) Time { return t - t%1000 }

// followReplayPolicy starts or stops the replay of a subscription whose ReplayPolicy was set.
func (s *State) followReplayPolicy(at *Moment, t *topic, sub *subscription) {
	if w, ok := sub.replayWindow(); ok {
		if w.end != never && at.Version >= exclusiveEndVersion {
			w.end-- // EndingPoint is exclusive, but replay.end is inclusive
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
