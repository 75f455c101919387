package admin

import (
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"holdfast.internal/sqs"
)

// maxRequestSeries limits how many combinations of action and HTTP status get their own series. There are about 65
// actions and a dozen status codes, but most combinations never occur.
const maxRequestSeries = 512

// Metrics collects the request metrics of the API port. It is safe for concurrent use.
type Metrics struct {
	registry  *prometheus.Registry
	requests  *prometheus.HistogramVec
	overQuota *prometheus.CounterVec

	unsentSMS     prometheus.Counter
	lastUnsentSMS atomic.Int64 // cluster time of the last unsent SMS; 0 if there was none

	mu     sync.RWMutex
	series map[requestKey]prometheus.Observer
}

type requestKey struct {
	action string
	status int
}

// NewMetrics returns Metrics with a private registry, so that nodes in the same process share nothing.
func NewMetrics() *Metrics {
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		requests: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "holdfast_http_request_seconds",
			Help:    "Latency from reading a request to starting its response, including the wait time of long polls.",
			Buckets: prometheus.ExponentialBuckets(250e-6, 2, 18), // up to 33 s, since a long poll takes up to 20 s
		}, []string{"action", "code"}),
		overQuota: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_quota_refusals_total",
			Help: "Requests that this node rejected because they exceeded an account quota.",
		}, []string{"account", "quota"}),
		unsentSMS: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "holdfast_sns_unsent_sms_total",
			Help: "Publishes to a PhoneNumber that this node accepted. Holdfast does not send SMS.",
		}),
		series: map[requestKey]prometheus.Observer{},
	}
	m.registry.MustRegister(m.requests, m.overQuota, m.unsentSMS,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// ObserveRequest records the latency and HTTP status of one request. Once maxRequestSeries series exist, new
// combinations of action and status are counted under the action "other".
func (m *Metrics) ObserveRequest(action string, status int, d time.Duration) {
	key := requestKey{action, status}
	m.mu.RLock()
	observer, ok := m.series[key]
	m.mu.RUnlock()
	if !ok {
		observer = m.newSeries(key)
	}
	observer.Observe(d.Seconds())
}

// ObserveOverQuota counts a request rejected by a quota. Only operators set quotas, so clients cannot add series.
func (m *Metrics) ObserveOverQuota(account, quota string) {
	m.overQuota.WithLabelValues(account, quota).Inc()
}

// ObserveUnsentSMS counts a publish to a phone number, which has no topic and leaves no log entry.
func (m *Metrics) ObserveUnsentSMS(now sqs.Time) {
	m.unsentSMS.Inc()
	m.lastUnsentSMS.Store(int64(now))
}

func (m *Metrics) newSeries(key requestKey) prometheus.Observer {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.series) >= maxRequestSeries {
		return m.requests.WithLabelValues("other", "")
	}
	observer := m.requests.WithLabelValues(key.action, strconv.Itoa(key.status))
	m.series[key] = observer
	return observer
}

func (m *Metrics) handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{})
}
