package sns

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/sorted"
)

// holding is the set of subscriptions that one account owns in one topic. It is never empty.
type holding struct {
	account       string
	topic         *topic
	subscriptions sorted.List[*subscription] // sorted by protocol and endpoint
}

// byHolder orders State.holdings by account, then by topic.
func byHolder(a, b *holding) int {
	return cmp.Or(strings.Compare(a.account, b.account), a.topic.key.compare(b.topic.key))
}

// holding returns an account's holding in the topic and its index in t.holdings, or the index at which to insert it.
func (t *topic) holding(account string) (h *holding, i int, found bool) {
	i, found = slices.BinarySearchFunc(t.holdings, account, func(h *holding, account string) int {
		return strings.Compare(h.account, account)
	})
	if !found {
		return nil, i, false
	}
	return t.holdings[i], i, true
}

// hold adds a subscription to its owner's holding.
func (s *State) hold(t *topic, sub *subscription) {
	h, i, found := t.holding(sub.owner)
	if !found {
		h = &holding{account: sub.owner, topic: t, subscriptions: sorted.New(byEndpoint)}
		t.holdings = slices.Insert(t.holdings, i, h)
		s.holdings.Set(h)
	}
	h.subscriptions.Set(sub)
}

// letGo removes a subscription from its owner's holding.
func (s *State) letGo(t *topic, sub *subscription) {
	h, i, found := t.holding(sub.owner)
	if !found {
		return
	}
	if h.subscriptions.Remove(sub); h.subscriptions.Len() == 0 {
		s.holdings.Remove(h)
		t.holdings = slices.Delete(t.holdings, i, i+1)
	}
}

// dropHoldings removes all holdings of a topic.
func (s *State) dropHoldings(t *topic) {
	for _, h := range t.holdings {
		s.dropHolding(h)
	}
	t.holdings = nil
}

// dropHolding removes h from State.holdings, unless the holding of a newer topic with the same name has replaced it.
func (s *State) dropHolding(h *holding) {
	if listed, ok := s.holdings.Find(h); ok && listed == h {
		s.holdings.Remove(h)
	}
}
