package admin

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// stateViewer is an optional extension of Node. It is separate so that existing implementations of Node still compile.
type stateViewer interface{ View(func(raftfsm.View)) }

var _ stateViewer = (*cluster.Node)(nil)

// storedMessages returns the number of messages that count against an account's storage quota.
func storedMessages(node Node, account string) (messages int) {
	if viewer, ok := node.(stateViewer); ok {
		viewer.View(func(v raftfsm.View) { messages = v.StoredMessages(account) })
	}
	return messages
}

// limitedStorage returns the usage and quotas of every account that has a storage quota.
func limitedStorage(node Node) map[string]trouble.Storage {
	all := map[string]trouble.Storage{}
	for _, a := range node.Identities().Accounts() {
		if a.Storage != (iam.StorageQuotas{}) {
			all[a.ID] = trouble.Storage{
				Messages: storedMessages(node, a.ID), MaxMessages: a.Storage.Messages, MaxQueueMessages: a.Storage.QueueMessages,
			}
		}
	}
	return all
}

// QueueQuotas are the storage quotas that apply to a queue. A quota of 0 means unlimited.
type QueueQuotas struct {
	MaxMessages        int `json:"max_messages,omitempty"`
	AccountMessages    int `json:"account_messages,omitempty"` // messages stored by the account; set only if it has a quota
	AccountMaxMessages int `json:"account_max_messages,omitempty"`
}

func (s *server) queueQuotas(r *http.Request, account string) (q QueueQuotas) {
	a := s.Node.Identities().Account(account)
	if a == nil {
		return q
	}
	q.MaxMessages = a.Storage.QueueMessages
	if a.Storage.Messages > 0 && callerOf(r).sees(account) {
		q.AccountMessages, q.AccountMaxMessages = storedMessages(s.Node, account), a.Storage.Messages
	}
	return q
}

var (
	storedDescription = prometheus.NewDesc("holdfast_account_stored_messages",
		"Messages that an account with a storage quota has in its queues, pending deliveries and archives. Only the leader reports this metric.",
		[]string{"account"}, nil)
	storageQuotaDescription = prometheus.NewDesc("holdfast_storage_quota_messages",
		"A storage quota that is set. The scope is account, or queue for each queue of the account. Only the leader reports this metric.",
		[]string{"account", "scope"}, nil)
)

func (s *server) collectStorage(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	if !scrape.Leader {
		return
	}
	for account, usage := range limitedStorage(s.Node) {
		out <- prometheus.MustNewConstMetric(storedDescription, prometheus.GaugeValue, float64(usage.Messages), account)
		for scope, quota := range map[string]int{"account": usage.MaxMessages, "queue": usage.MaxQueueMessages} {
			if quota > 0 {
				out <- prometheus.MustNewConstMetric(storageQuotaDescription, prometheus.GaugeValue, float64(quota), account, scope)
			}
		}
	}
}
