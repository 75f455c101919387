package sns

import (
	"strconv"
	"time"
)

// maxRetentionDays is the longest MessageRetentionPeriod (SNS developer guide, "Message
// archiving for FIFO topic owners").
const maxRetentionDays = 365

// canonicalArchivePolicy validates an ArchivePolicy and removes its whitespace. An empty object means no policy.
func canonicalArchivePolicy(value string) (string, *Error) {
	if isEmptyDocument(value) {
		return "", nil
	}
	if _, err := parseArchivePolicy(value); err != nil {
		return "", err
	}
	text, _ := compactJSON(value) // cannot fail: value was parsed above
	return text, nil
}

// parseArchivePolicy returns the retention period. The number of days may be a JSON number or a string.
func parseArchivePolicy(value string) (time.Duration, *Error) {
	document, ok := parseMembers(value)
	if !ok {
		return 0, Invalid(ReasonDocumentMalformed, ArchivePolicy)
	}
	period := document.value("MessageRetentionPeriod")
	if period == "" {
		return 0, Invalid(ReasonArchiveNeedsRetention)
	}
	if text, ok := plain(period); ok {
		period = text
	}
	days, err := strconv.Atoi(period)
	if err != nil || days < 1 || days > maxRetentionDays {
		return 0, Invalid(ReasonArchiveRetentionRange)
	}
	return time.Duration(days) * 24 * time.Hour, nil
}

// retention returns the retention period of the ArchivePolicy, or 0 if there is no policy.
func (a attributes) retention() time.Duration {
	text := a.value(ArchivePolicy)
	if text == "" {
		return 0
	}
	retention, _ := parseArchivePolicy(text) // validated before the command was proposed
	return retention
}

// followArchivePolicy opens, updates or closes a topic's archive after the topic's attributes have changed.
func (s *State) followArchivePolicy(t *topic) {
	retention := t.attributes.retention()
	if t.archive == nil {
		if retention == 0 {
			return
		}
		s.attachArchive(t, &archive{})
	}
	a := t.archive
	switch {
	case retention == a.retention:
		return
	case retention == 0:
		a.retention = 0
		s.failReplays(t)
	case a.retention == 0:
		a.retention, a.begins, a.opened = retention, s.now, t.lastSequence+1
		if a.index.count == 0 {
			a.index.first = a.opened
		}
	default:
		a.begins = a.beginning(s.now) // a longer retention must not bring back expired messages
		a.retention = retention
	}
	s.releaseArchived(t)
}

// withArchiveTime adds BeginningArchiveTime to set if the topic has an ArchivePolicy.
func (t *topic) withArchiveTime(set attributes, now Time) attributes {
	if !t.archives() {
		return set
	}
	return set.with(BeginningArchiveTime, string(appendTimestamp(nil, t.archive.beginning(now))))
}
