package admin

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// Default and maximum page sizes of GET /jobs.
const (
	DefaultJobs = 100
	MaxJobs     = 1000
)

// Job is a pending delivery: a delivery to an endpoint that has not succeeded yet. Times are in Unix milliseconds.
type Job struct {
	ID            string `json:"id"` // SUBSCRIPTION-ARN/NUMBER
	Subscription  string `json:"subscription"`
	Source        string `json:"source,omitempty"` // ARN of the rule or schedule, for a delivery to an EventBridge target
	Number        uint64 `json:"number"`
	Kind          string `json:"kind"`
	Protocol      string `json:"protocol"`
	Endpoint      string `json:"endpoint"`
	State         string `json:"state"` // waiting, due or running; followers report running deliveries as due
	Paused        bool   `json:"paused"`
	BreakerOpen   bool   `json:"breaker_open,omitempty"`
	Attempts      uint32 `json:"attempts"` // number of failed attempts
	CreatedMS     int64  `json:"created_ms"`
	NextAttemptMS int64  `json:"next_attempt_ms"`
	LastStatus    uint16 `json:"last_status"` // HTTP or SMTP status; 0 if there was no response
	// LastFailure is the subscription's latest failure, which may belong to a different delivery.
	LastFailure Failure `json:"last_failure,omitzero"`
	Problem     string  `json:"problem,omitempty"` // why the subscription's function is not invoked
}

// JobPage is the response to GET /jobs. A short or empty page is not necessarily the last.
type JobPage struct {
	Jobs []Job  `json:"jobs"`
	Next string `json:"next"` // ?after= value for the next page; empty on the last page
}

// Steered is the response to a request that retries or drops pending deliveries.
type Steered struct {
	Jobs int `json:"jobs"` // number of deliveries affected
}

var jobStates = map[string]sns.JobState{"": 0, "waiting": sns.JobWaiting, "due": sns.JobDue, "running": sns.JobRunning}

// ParseJobID splits a Job.ID into the subscription ARN and the delivery number.
func ParseJobID(text string) (subscriptionARN string, number uint64, ok bool) {
	subscriptionARN, digits, _ := strings.Cut(text, "/")
	number, err := strconv.ParseUint(digits, 10, 64)
	return subscriptionARN, number, err == nil && IsSubscriptionARN(subscriptionARN)
}

func jobID(show *redactor, p sns.JobPlace) string {
	return show.arn(p.Subscription) + "/" + strconv.FormatUint(p.Job, 10)
}

// getJobs responds with a page of pending deliveries, optionally only for the topic or subscription in ?arn=.
func (s *server) getJobs(w http.ResponseWriter, r *http.Request) {
	show := s.redactor(r)
	query, err := s.parseJobQuery(r, show)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	if missing := s.missing(sns.SubscriptionKey{Topic: query.Topic, ID: query.Subscription}); missing != "" {
		s.refuse(w, http.StatusNotFound, missing)
		return
	}
	if query.State == sns.JobRunning {
		if status := s.Node.Status(); status.Role != "leader" {
			s.refuse(w, http.StatusConflict, fmt.Sprintf("only the leader (%q) can list running deliveries: send the request to its admin port", status.Leader))
			return
		}
	}
	page := s.jobsFor(callerOf(r), query)
	response := JobPage{Jobs: make([]Job, 0, len(page.Jobs))}
	var problem string
	for i, j := range page.Jobs {
		if i == 0 || j.Subscription != page.Jobs[i-1].Subscription {
			problem = s.invocationProblem(j.Subscription, j.Protocol, j.Endpoint)
		}
		job, topic := newJob(show, &j), j.Subscription.Topic
		job.Problem = problem
		if isInternal(topic) && s.completeTargetJob(r, &job, &j) || !isInternal(topic) && s.Lists(r, trouble.SubjectOfTopic(topic)) {
			response.Jobs = append(response.Jobs, job)
		}
	}
	if page.More {
		response.Next = jobID(show, page.Next)
	}
	s.respond(w, response)
}

// jobsFor returns a page of pending deliveries, restricted to a user's own account. Deliveries are sorted by topic key,
// so those of one account are contiguous.
func (s *server) jobsFor(c caller, query sns.JobQuery) sns.JobPage {
	if !c.sees(query.After.Subscription.Topic.Account) {
		query.After = sns.JobPlace{Subscription: sns.SubscriptionKey{Topic: sns.TopicKey{Account: c.user.Account}}}
	}
	page := s.Node.Jobs(query)
	page.Jobs = slices.DeleteFunc(page.Jobs, func(j sns.ListedJob) bool { return !c.sees(j.Subscription.Topic.Account) })
	page.More = page.More && c.sees(page.Next.Subscription.Topic.Account)
	return page
}

func (s *server) parseJobQuery(r *http.Request, show *redactor) (q sns.JobQuery, err error) {
	if arn := r.FormValue("arn"); arn != "" {
		key, err := s.keyOf(arn)
		if err != nil {
			return q, err
		}
		q.Topic, q.Subscription = key.Topic, key.ID
	}
	if after := r.FormValue("after"); after != "" {
		arn, number, ok := ParseJobID(after)
		key, err := s.keyOf(arn)
		_, permitted := show.parseCursorID(key.Topic, arn[strings.LastIndex(arn, ":")+1:])
		if !ok || err != nil || !permitted {
			return q, badCursor(after)
		}
		q.After = sns.JobPlace{Subscription: key, Job: number}
	}
	var known bool
	if q.State, known = jobStates[r.FormValue("state")]; !known {
		return q, fmt.Errorf("invalid state %q: expected waiting, due or running", r.FormValue("state"))
	}
	q.Limit, err = parseLimit(r, DefaultJobs, MaxJobs)
	return q, err
}

// missing returns an error text if key names a topic or subscription that does not exist, and "" otherwise. A
// misspelled ARN must not look like a resource without pending deliveries.
func (s *server) missing(key sns.SubscriptionKey) string {
	switch {
	case key.ID != sns.SubscriptionID{}:
		if _, ok := s.Node.Deliveries(key); !ok {
			return noSuch(key)
		}
	case key.Topic != sns.TopicKey{}:
		if _, _, ok := s.Node.Topic(key.Topic, sns.SubscriptionPlace{}, 1); !ok {
			return noSuchTopic
		}
	}
	return ""
}

func newJob(show *redactor, j *sns.ListedJob) Job {
	return Job{
		ID: jobID(show, sns.JobPlace{Subscription: j.Subscription, Job: j.Number}), Subscription: show.arn(j.Subscription),
		Number: j.Number, Kind: j.Kind.String(), Protocol: j.Protocol.String(), Endpoint: j.Endpoint, State: j.State.String(),
		Paused: j.Paused, Attempts: j.Attempts, CreatedMS: int64(j.CreatedAt), NextAttemptMS: int64(j.DueAt),
		LastStatus: j.Status, LastFailure: show.failure(j.Subscription.Topic, j.LastFailure), BreakerOpen: j.BreakerOpen,
	}
}

// retryJob schedules one pending delivery for an immediate retry.
func (s *server) retryJob(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
	s.manageJob(w, r, "retry", func(job uint64) sns.Command { return sns.RetryJob{Subscription: key, Job: job} })
}

// dropJob discards one pending delivery without sending it to the dead-letter queue.
func (s *server) dropJob(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
	s.manageJob(w, r, "drop", func(job uint64) sns.Command { return sns.DropJob{Subscription: key, Job: job} })
}

func (s *server) manageJob(w http.ResponseWriter, r *http.Request, action string, command func(job uint64) sns.Command) {
	job, err := strconv.ParseUint(r.PathValue("number"), 10, 64)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid delivery number %q: expected an integer", r.PathValue("number")))
		return
	}
	if _, index, ok := s.do(w, r, command(job)); ok {
		s.Logger.Info("job steered", "action", action, "subscription", r.PathValue("arn"), "job", job, "index", index)
		s.respond(w, Steered{Jobs: 1})
	}
}

// retryJobs schedules all pending deliveries of a subscription for an immediate retry.
func (s *server) retryJobs(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
	jobs, err := s.Node.RetryJobs(r.Context(), key)
	if _, responded := errors.AsType[*sns.Error](err); responded {
		s.respondWithError(w, err)
		return
	}
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	s.Logger.Info("pending deliveries scheduled for immediate retry", "subscription", r.PathValue("arn"), "jobs", jobs)
	s.respond(w, Steered{Jobs: jobs})
}
