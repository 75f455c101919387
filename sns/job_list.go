package sns

// JobState is the state of a pending delivery. In a query, the zero value matches any state.
type JobState uint8

// The states of a job.
const (
	JobWaiting JobState = iota + 1 // not due yet
	JobDue                         // due, but no attempt has started
	JobRunning                     // an attempt is in progress
)

// String names the state for operators.
func (s JobState) String() string {
	return [...]string{JobWaiting: "waiting", JobDue: "due", JobRunning: "running"}[s]
}

// JobQuery requests a page of pending deliveries, ordered by subscription and job number.
type JobQuery struct {
	Topic        TopicKey       // zero means all topics
	Subscription SubscriptionID // a subscription of Topic; zero means all subscriptions
	State        JobState
	After        JobPlace
	Limit        int
}

// JobPlace identifies a pending delivery. The zero value sorts before all others.
type JobPlace struct {
	Subscription SubscriptionKey
	Job          uint64
}

// JobPage is the result of a JobQuery.
type JobPage struct {
	Jobs []ListedJob
	Next JobPlace // JobQuery.After for the next page
	More bool     // another page may follow, even if this one is not full
}

// ListedJob is a pending delivery with details of its subscription.
type ListedJob struct {
	Job
	Subscription SubscriptionKey
	Protocol     Protocol
	Endpoint     string // with any password masked
	State        JobState
	Paused       bool
	Health            // delivery health of the subscription
	BreakerOpen  bool // set by the caller, because State does not track circuit breakers
}

// maxListSteps is the maximum number of jobs and outboxes that are examined for one page.
const maxListSteps = 20_000

// Jobs returns a page of pending deliveries. The running map holds those with an attempt in progress. Jobs is
// read-only.
func (s *State) Jobs(now Time, q JobQuery, running map[JobPlace]bool) JobPage {
	if first := (SubscriptionKey{Topic: q.Topic, ID: q.Subscription}); q.After.Subscription.Compare(first) < 0 {
		q.After = JobPlace{Subscription: first}
	}
	l := jobLister{query: q, now: now, running: running, left: maxListSteps}
	for t := range s.all.From(&topic{header: header{key: q.After.Subscription.Topic}}) {
		if q.Topic != (TopicKey{}) && t.key != q.Topic || t.jobs != nil && !l.topic(t) {
			break
		}
	}
	return l.page
}

// jobLister fills a JobPage. Its methods report whether to continue.
type jobLister struct {
	query   JobQuery
	now     Time
	running map[JobPlace]bool
	left    int
	page    JobPage
}

func (l *jobLister) topic(t *topic) bool {
	var first Outbox
	if after := l.query.After.Subscription; t.key == after.Topic {
		first.id = after.ID
	}
	for o := range t.jobs.outboxes.From(&first) {
		if only := l.query.Subscription; only != (SubscriptionID{}) && o.id != only || !l.outbox(o) {
			return false
		}
	}
	return true
}

func (l *jobLister) outbox(o *Outbox) bool {
	p := &l.page
	if p.Next = (JobPlace{Subscription: o.key()}); p.Next.Subscription == l.query.After.Subscription {
		p.Next = l.query.After
	}
	protocol, endpoint := o.Endpoint()
	for j := range o.jobs.From(Job{Number: p.Next.Job + 1}) {
		if p.More = l.left <= 0 || len(p.Jobs) >= l.query.Limit; p.More {
			return false
		}
		l.left--
		p.Next.Job = j.Number
		state := JobWaiting
		if l.running[p.Next] {
			state = JobRunning
		} else if j.DueAt <= l.now {
			state = JobDue
		}
		if l.query.State == 0 || l.query.State == state {
			p.Jobs = append(p.Jobs, ListedJob{
				Job: j, Subscription: o.key(), Protocol: protocol, Endpoint: MaskedEndpoint(protocol, endpoint),
				State: state, Paused: o.paused, Health: o.health,
			})
		}
	}
	l.left--
	p.More = l.left <= 0
	return !p.More
}
