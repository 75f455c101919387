package cloudwatch

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/pure/clustertime"
)

type (
	// GetAlarm is a read that returns an Alarm.
	GetAlarm struct{ Key }

	// ListAlarms is a read that returns an AlarmPage of an account's alarms, sorted by name. A filter field with its
	// zero value matches every alarm.
	ListAlarms struct {
		Account      string
		Names        []string
		Prefix       string
		State        StateValue
		ActionPrefix string
		Metric       *metricdata.Metric // if set, matches only single-metric alarms on this metric
		After        string             // name of the last alarm on the previous page
		Limit        int
	}
	// AlarmPage is the result of ListAlarms. It omits tags.
	AlarmPage struct {
		Alarms []Alarm
		More   bool
	}

	// ListHistory is a read that returns a HistoryPage of an account's alarm history, by default newest first. A filter
	// field with its zero value matches every item.
	ListHistory struct {
		Account    string
		Name       string
		Type       HistoryType
		Start, End clustertime.Time // inclusive time range
		Ascending  bool
		After      uint64 // the Sequence of the previous page's last item
		Limit      int
	}
	// HistoryPage is the result of ListHistory.
	HistoryPage struct {
		Items []HistoryItem
		More  bool
	}
)

// maxPageSize is the size in bytes at which a page ends, even if it has fewer items than requested.
const maxPageSize = 512 << 10

func (s *State) list(c ListAlarms) (page AlarmPage) {
	first, found := s.search(Key{c.Account, c.After})
	if found {
		first++
	}
	size := 0
	for _, a := range s.alarms[first:] {
		if a.Account != c.Account {
			break
		}
		if !c.matches(a) {
			continue
		}
		if page.More = len(page.Alarms) >= c.Limit || size >= maxPageSize; page.More {
			break
		}
		listed := *a
		listed.Tags = nil
		page.Alarms = append(page.Alarms, listed)
		size += a.Size() + a.Status.size()
	}
	return page
}

func (c *ListAlarms) matches(a *Alarm) bool {
	hasPrefix := func(action string) bool { return strings.HasPrefix(action, c.ActionPrefix) }
	return strings.HasPrefix(a.Name, c.Prefix) &&
		(len(c.Names) == 0 || slices.Contains(c.Names, a.Name)) &&
		(c.State == "" || c.State == a.Status.Value) &&
		(c.ActionPrefix == "" || slices.ContainsFunc(a.AllActions(), hasPrefix)) &&
		(c.Metric == nil || c.Metric.Equal(a.Stat.Metric))
}

func (h *history) list(c ListHistory) (page HistoryPage) {
	items := slices.Backward(h.items)
	if c.Ascending {
		items = slices.All(h.items)
	}
	size := 0
	for _, item := range items {
		if !c.matches(item) {
			continue
		}
		if page.More = len(page.Items) >= c.Limit || size >= maxPageSize; page.More {
			break
		}
		page.Items = append(page.Items, *item)
		size += item.size()
	}
	return page
}

func (c *ListHistory) matches(item *HistoryItem) bool {
	return item.Account == c.Account &&
		(c.Name == "" || c.Name == item.Name) &&
		(c.Type == "" || c.Type == item.Event.Type()) &&
		c.Start <= item.Time && (c.End == 0 || item.Time <= c.End) &&
		(c.After == 0 || c.Ascending && item.Sequence > c.After || !c.Ascending && item.Sequence < c.After)
}
