package admin_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/courier"
	"holdfast.internal/sns"
)

// fakeJobs holds a fakeNode's data about deliveries to endpoints.
type fakeJobs struct {
	deliveries sns.Deliveries // returned for every subscription
	jobPage    sns.JobPage
	jobQuery   sns.JobQuery // most recent query received
	jobCensus  []sns.JobCensus
}

func (f *fakeJobs) Deliveries(sns.SubscriptionKey) (sns.Deliveries, bool) { return f.deliveries, true }

func (f *fakeJobs) Jobs(q sns.JobQuery) sns.JobPage { f.jobQuery = q; return f.jobPage }
func (f *fakeJobs) JobCensus() []sns.JobCensus      { return f.jobCensus }

func (f *fakeJobs) CourierStats() courier.Stats {
	return courier.Stats{Running: 1, FailingEndpoints: 2, OpenBreakers: 3, RefusedAddresses: 4}
}

func (n *fakeNode) RetryJobs(context.Context, sns.SubscriptionKey) (int, error) {
	return 0, n.condition
}

const (
	ordersARN       = "arn:aws:sns:us-east-1:000000000000:orders"
	subscriptionARN = ordersARN + ":00000000-0000-0000-0000-000000000001"
)

func wantParts(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("got no %s in\n%s", part, got)
		}
	}
}

func TestJobs(t *testing.T) {
	node := newTopicNode()
	key := sns.SubscriptionKey{Topic: node.topics[0].Topic, ID: sns.SubscriptionID{15: 1}}
	node.jobPage = sns.JobPage{More: true, Next: sns.JobPlace{Subscription: key, Job: 9}, Jobs: []sns.ListedJob{{
		Job:          sns.Job{Number: 7, Kind: sns.Notification, CreatedAt: 1, DueAt: 2, Attempts: 3, Status: 500},
		Subscription: key, Protocol: sns.HTTP, Endpoint: "http://host/", State: sns.JobDue,
		Health: sns.Health{LastFailure: sns.Failure{At: 4, Status: 503, Detail: "d"}},
	}}}
	handler := newHandler(node, 2)
	wantParts(t, call(t, handler, http.MethodGet, "/jobs?state=due&limit=5&arn="+ordersARN+"&after="+subscriptionARN+"/6", "", http.StatusOK),
		`{"jobs":[{"id":"`+subscriptionARN+`/7","subscription":"`+subscriptionARN+`","number":7,"kind":"Notification","protocol":"http",`+
			`"endpoint":"http://host/","state":"due","paused":false,"attempts":3,"created_ms":1,"next_attempt_ms":2,"last_status":500,`+
			`"last_failure":{"at_ms":4,"status":503,"detail":"d"}}],"next":"`+subscriptionARN+`/9"}`)
	if want := (sns.JobQuery{Topic: key.Topic, State: sns.JobDue, Limit: 5, After: sns.JobPlace{Subscription: key, Job: 6}}); node.jobQuery != want {
		t.Errorf("got %+v, want %+v", node.jobQuery, want)
	}
	for _, bad := range []string{"state=late", "limit=1001", "arn=orders", "arn=" + ordersARN + ":1", "after=7", "after=" + ordersARN + "/7"} {
		call(t, handler, http.MethodGet, "/jobs?"+bad, "", http.StatusBadRequest)
	}
	node.status.Role = "follower"
	call(t, handler, http.MethodGet, "/jobs?state=running", "", http.StatusConflict)
}

func TestManagingDeliveriesIsRejected(t *testing.T) {
	const path = "/subscriptions/" + subscriptionARN
	node := newTopicNode()
	node.condition = cluster.ErrNoLeader
	for _, route := range []string{"/retry", "/jobs/1/retry", "/pause", "/resume", "/redrive"} {
		post(t, node, path+route, "text/plain", "", http.StatusUnsupportedMediaType)
		post(t, node, "/subscriptions/"+ordersARN+route, "application/json", "", http.StatusBadRequest)
		post(t, node, path+route, "application/json", "", http.StatusServiceUnavailable)
	}
	post(t, node, path+"/jobs/x/retry", "application/json", "", http.StatusBadRequest)
	for _, body := range []string{`{"rate":-1}`, `{"rate":10001}`, `{"limit":1}`, `{`} {
		post(t, node, path+"/redrive", "application/json", body, http.StatusBadRequest)
	}
}

func TestPendingReasons(t *testing.T) {
	for want, d := range map[string]sns.Deliveries{
		"no valid confirmation":  {},
		"is paused":              {Token: "t", Jobs: 1, Paused: true},
		"waiting to be sent":     {Token: "t", Jobs: 1},
		"will be retried":        {Token: "t", Jobs: 1, ConfirmationFailed: true},
		"could not be delivered": {Token: "t", ConfirmationFailed: true},
		"has not been opened":    {Token: "t", ConfirmationTried: true},
		"no confirmation":        {Token: "t"},
	} {
		node := newTopicNode()
		node.deliveries = d
		wantParts(t, call(t, newHandler(node, 2), http.MethodGet, "/topics/000000000000/orders/subscriptions", "", http.StatusOK), want)
	}
}

// Pending deliveries get their own metric series only if their topic does. The totals still cover all topics.
func TestMetricsCapJobs(t *testing.T) {
	node := newTopicNode()
	for i, due := range []sns.Time{node.Now() - 2500, 0, node.Now() + 1000} {
		node.jobCensus = append(node.jobCensus, sns.JobCensus{
			Topic: node.topics[i].Topic, Protocol: sns.HTTPS, Jobs: 3, OldestDue: due, JobCounters: sns.JobCounters{Delivered: 5},
		})
	}
	node.status.Topics.Jobs, node.status.Topics.OldestDue = 9, node.status.Time.Cluster-7
	handler := newHandler(node, 1)
	wantParts(t, call(t, handler, http.MethodGet, "/metrics", "", http.StatusOK),
		`holdfast_sns_jobs{account="000000000000",protocol="https",topic="bills"} 3`+"\n",
		`holdfast_sns_jobs{account="",protocol="https",topic="~other"} 6`+"\n",
		`holdfast_sns_number_of_notifications_delivered_total{account="",protocol="https",topic="~other"} 10`+"\n",
		`holdfast_sns_oldest_due_job_seconds{account="",protocol="https",topic="~other"} 2.5`+"\n",
		`holdfast_sns_oldest_due_job_seconds{account="000000000000",protocol="https",topic="bills"} 0`+"\n")
	wantParts(t, call(t, handler, http.MethodGet, "/status", "", http.StatusOK), `"jobs_waiting":9,"jobs_oldest_due_ms":7`)
}
