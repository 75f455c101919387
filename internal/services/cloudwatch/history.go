package cloudwatch

import (
	"slices"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/clustertime"
)

// Limits of the history. The oldest items are dropped first, preferring accounts that exceed their share.
const (
	maxHistoryItems      share.Limit = 10_000
	maxHistorySize       share.Limit = 16 << 20 // bytes of text
	maxAlarmHistoryItems             = 100
)

// Event is what a history item records.
type Event string

// The events. They are stored, so they never change.
const (
	Created         Event = "Created"
	Updated         Event = "Updated"
	Deleted         Event = "Deleted"
	StateChanged    Event = "StateChanged"
	ActionSucceeded Event = "ActionSucceeded"
	ActionFailed    Event = "ActionFailed"
	EventDropped    Event = "EventDropped" // the event about a change was replaced, or lost to an internal error
)

// HistoryType is what AWS calls the HistoryItemType.
type HistoryType string

// The types of history items.
const (
	ConfigurationUpdate HistoryType = "ConfigurationUpdate"
	StateUpdate         HistoryType = "StateUpdate"
	Action              HistoryType = "Action"
)

// Type returns the type of the items that record e.
func (e Event) Type() HistoryType {
	switch e {
	case StateChanged:
		return StateUpdate
	case ActionSucceeded, ActionFailed, EventDropped:
		return Action
	}
	return ConfigurationUpdate
}

// HistoryItem is one event of an alarm.
type HistoryItem struct {
	Key
	Sequence uint64 // increases across the whole cluster, starting at 1
	Time     clustertime.Time
	Event    Event
	Old, New Status // set for type StateUpdate
	Action   string // the action's ARN, for type Action
	Failure  string // for ActionFailed and EventDropped: an SNS error code, or replaced
}

// DropReason explains an EventDropped item.
func (i *HistoryItem) DropReason() string {
	if i.Failure == replaced {
		return "the bus was full, and a later event reports the same state"
	}
	return i.Failure
}

func (i *HistoryItem) size() int { return len(i.Name) + i.Old.size() + i.New.size() + len(i.Action) }

// history has the newest items of all alarms, including deleted ones.
type history struct {
	items []*HistoryItem // immutable, oldest first

	// These are derived from items.
	counts                     map[Key]int
	size                       int
	accountItems, accountSizes share.Usage
	ledger                     *usage.Ledger // the State's usage ledger
}

func (h *history) add(version uint32, item HistoryItem) {
	item.Sequence = 1
	if n := len(h.items); n > 0 { // the newest item is never dropped, so sequence numbers never repeat
		item.Sequence = h.items[n-1].Sequence + 1
	}
	h.append(&item)
	if h.counts[item.Key] > maxAlarmHistoryItems {
		h.drop(slices.IndexFunc(h.items, func(old *HistoryItem) bool { return old.Key == item.Key }))
	}
	if len(h.items) > int(maxHistoryItems) {
		h.trim(version, maxHistoryItems, h.accountItems)
	}
	if h.size > int(maxHistorySize) {
		h.trim(version, maxHistorySize, h.accountSizes)
	}
}

// trim drops old items until used is within the limit. Each drop updates used.
func (h *history) trim(version uint32, limit share.Limit, used share.Usage) {
	for len(h.items) > 1 {
		exceeded, beyondShare := limit.Exceeded(version, used)
		if !exceeded {
			return
		}
		older := h.items[:len(h.items)-1]
		h.drop(max(0, slices.IndexFunc(older, func(old *HistoryItem) bool { return !beyondShare || used[old.Account] > limit.Share() })))
	}
}

func (h *history) append(item *HistoryItem) {
	if h.counts == nil {
		h.counts, h.accountItems, h.accountSizes = map[Key]int{}, share.Usage{}, share.Usage{}
	}
	h.items = append(h.items, item)
	h.counts[item.Key]++
	h.size += item.size()
	h.count(item, 1)
	h.accountItems.Add(item.Account, 1)
	h.accountSizes.Add(item.Account, item.size())
}

// drop removes item i by shifting the older items, because it is usually among the oldest.
func (h *history) drop(i int) {
	item := h.items[i]
	copy(h.items[1:], h.items[:i])
	h.items[0], h.items = nil, h.items[1:]
	h.size -= item.size()
	h.count(item, -1)
	h.accountItems.Add(item.Account, -1)
	h.accountSizes.Add(item.Account, -item.size())
	if h.counts[item.Key]--; h.counts[item.Key] == 0 {
		delete(h.counts, item.Key)
	}
}
