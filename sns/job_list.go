package sns

// JobState is what a job waits for. The zero value stands for any.
type JobState uint8

// The states of a job.
const (
	JobWaiting JobState = iota + 1 // for its due time
	JobDue                         // for its turn
	JobRunning                     // for the end of an attempt
)

// String names the state for operators.
func (s JobState) String() string {
	return [...]string{JobWaiting: "waiting", JobDue: "due", JobRunning: "running"}[s]
}

// JobQuery asks for a page of jobs, in the order of subscription and number.
type JobQuery struct {
	Topic        TopicKey       // zero: of all
	Subscription SubscriptionID // of Topic; zero: of all
	State        JobState
	After        JobPlace
	Limit        int
}

// JobPlace names a job; the zero value comes before all.
type JobPlace struct {
	Subscription SubscriptionKey
	Job          uint64
}

// JobPage is the answer to a JobQuery.
type JobPage struct {
	Jobs []ListedJob
	Next JobPlace // After of the next page
	More bool     // there may be one; this one may be short all the same
}

// ListedJob is a job with what is known of its subscription.
type ListedJob struct {
	Job
	Subscription SubscriptionKey
	Protocol     Protocol
	Endpoint     string // without its password
	State        JobState
	Paused       bool
	Health            // of the subscription
	BreakerOpen  bool // left to whoever makes the attempts
}

// maxListSteps is how many jobs and outboxes one page looks at.
const maxListSteps = 20_000

// Jobs answers a query; running has the jobs that are being attempted. It only reads.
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

// jobLister fills a page. Its methods report whether to go on.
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
