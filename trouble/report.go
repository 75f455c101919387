package trouble

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// maxGap is the longest time between two reports for which a finding that appears in both is treated as continuous.
const maxGap = 5 * time.Minute

// Report is the result of Examine. It is immutable and safe for concurrent use.
type Report struct {
	facts     Facts
	queues    map[sqs.QueueKey]*queue
	senders   map[sqs.QueueKey][]sns.TopicKey // topics that send to each queue, including queues that do not exist
	groups    []group                         // indexed by kind during Examine, and then sorted worst first
	firstSeen map[noteKey]sqs.Time            // first-seen times of the findings whose start is not in the facts
	policies  map[storedPolicy]*review
	previous  *Report // the previous report; set only during Examine
	standings []Standing
}

// queue is a queue's health data, plus what is derived from the queues, topics and targets that send to it.
type queue struct {
	*sqs.Checkup
	holdsDeadLetters bool // the queue is the dead-letter queue of a queue, subscription or target
	largestInput     int  // largest message size limit among the topics and source queues that feed this queue

	hasSourceQueue      bool                  // the queue is the dead-letter queue of another queue
	hasSourceTarget     bool                  // the queue is the dead-letter queue of a rule's or schedule's target
	sourceTargets       []*targetfacts.Target // those of these targets that can be redriven
	sourceSubscriptions []sns.SubscriptionKey // subscriptions that use this queue as their dead-letter queue
}

func (q *queue) subject() Subject { return Subject{QueueSubject, q.Queue.Account, q.Queue.Name} }

// group holds the findings of one rule.
type group struct {
	rule
	notes []note
}

// note is a finding whose text has not been generated yet.
type note struct {
	subject   Subject
	since     sqs.Time
	orEarlier bool
	words     words
}

// words generates the text and suggested command of a finding.
type words func(sh shell) (text, command string)

type noteKey struct {
	kind    string
	subject Subject
	part    string // distinguishes findings with the same kind and subject
}

// Examine applies all rules to facts. The previous report, which may be nil, supplies the times at which findings were
// first seen, and a cache of parsed policies.
func Examine(facts Facts, previous *Report) *Report {
	r := &Report{
		facts: facts, previous: cmp.Or(previous, &Report{}), queues: make(map[sqs.QueueKey]*queue, len(facts.Queues)),
		senders: map[sqs.QueueKey][]sns.TopicKey{}, firstSeen: map[noteKey]sqs.Time{}, policies: map[storedPolicy]*review{},
	}
	for _, of := range kinds {
		r.groups = append(r.groups, group{rule: of})
	}
	queues := make([]queue, len(facts.Queues))
	for i, c := range facts.Queues {
		queues[i].Checkup = c
		r.queues[c.Queue] = &queues[i]
	}
	r.linkDeadLetterQueues()
	r.linkTopics()
	r.linkTargets()

	r.examineNodes()
	r.examinePublicURL()
	r.examineEncryption()
	r.examineMasterKeys()
	r.examineDrops()
	r.examineIdentityPolicies()
	for _, account := range slices.Sorted(maps.Keys(facts.Storage)) {
		r.examineAccountQuota(account, facts.Storage[account])
	}
	for _, t := range facts.Topics {
		r.examineTopic(t)
		r.examineSubscribedQuotas(t)
	}
	for _, g := range facts.Targets {
		r.examineTargets(g)
	}
	for i := range queues {
		r.examineQueue(&queues[i])
	}
	for _, p := range facts.Problems {
		r.addProblem(p)
	}
	slices.SortStableFunc(r.groups, func(a, b group) int { return a.severity.compare(b.severity) })
	for _, g := range r.groups {
		slices.SortStableFunc(g.notes, func(a, b note) int { return cmp.Compare(a.since, b.since) })
	}
	r.previous = nil
	r.standings = r.standingsOf(queues)
	return r
}

func (r *Report) examineQueue(q *queue) {
	if q.Damaged {
		r.seen(damaged, q.subject(), "", func(sh shell) (string, string) {
			return "An internal error has disabled the queue. The node's log shows the cause. Delete the queue and create it again.",
				sh.queue("show", q)
		})
		return
	}
	r.examineLosses(q)
	r.examineControls(q)
	r.examineBacklog(q)
	r.examineQueueQuota(q)
	r.examineDeadLetters(q)
	r.examineRedrivePolicy(q)
	r.examineAttributes(q)
	r.examinePolicy(q)
	r.examineStoredPolicy(q.subject(), q.storedPolicy(), func(sh shell) string { return sh.queue("show", q) })
}

// began records a finding with a known start time.
func (r *Report) began(k kind, subject Subject, since sqs.Time, w words) {
	r.groups[k].notes = append(r.groups[k].notes, note{subject, since, false, w})
}

// configured records a finding caused by a queue's attributes, dated at their last modification or earlier.
func (r *Report) configured(k kind, q *queue, w words) {
	r.groups[k].notes = append(r.groups[k].notes, note{q.subject(), q.ModifiedAt, true, w})
}

// seen records a finding with an unknown start time, dated at the first of the consecutive reports that contain it.
func (r *Report) seen(k kind, subject Subject, part string, w words) {
	key := noteKey{r.groups[k].name, subject, part}
	since, ok := r.previous.firstSeen[key]
	if !ok || r.facts.Now.Sub(r.previous.facts.Now) > maxGap {
		since = r.facts.Now
	}
	r.firstSeen[key] = since
	r.groups[k].notes = append(r.groups[k].notes, note{subject, since, true, w})
}

// Moving returns the queues that had an active move task when the facts were collected.
func (r *Report) Moving() (keys []sqs.QueueKey) {
	for _, q := range r.facts.Queues {
		if q.Moving {
			keys = append(keys, q.Queue)
		}
	}
	return keys
}

// Query selects findings from a Report.
type Query struct {
	About      func(Subject) bool
	Severities []Severity // severities to list; findings of other severities are only counted
	Limit      int
	Site       Site
	// SubscriptionARN, if set, returns the name to show for a subscription in texts and commands instead of its ARN.
	SubscriptionARN func(sns.SubscriptionKey) string
}

// Selection is the result of a Query: the most severe matching findings, and the total counts by severity.
type Selection struct {
	AtMS     int64            `json:"at_ms"` // cluster time of the examination
	Findings []Finding        `json:"findings"`
	More     int              `json:"more"` // number of findings omitted because of Query.Limit
	Counts   map[Severity]int `json:"counts"`
}

// Select returns the findings that match q, most severe first. Findings of the same kind are ordered oldest first.
func (r *Report) Select(q Query) Selection {
	if q.SubscriptionARN == nil {
		q.SubscriptionARN = r.realARN
	}
	s := Selection{AtMS: int64(r.facts.Now), Findings: []Finding{}, Counts: map[Severity]int{}}
	for _, kind := range r.groups {
		listed, count := slices.Contains(q.Severities, kind.severity), 0
		for _, n := range kind.notes {
			if !q.About(n.subject) {
				continue
			}
			count++
			if listed && len(s.Findings) >= q.Limit {
				s.More++
			} else if listed {
				f := Finding{Kind: kind.name, Severity: kind.severity, Subject: n.subject, SinceMS: int64(n.since), OrEarlier: n.orEarlier}
				f.Text, f.Command = n.words(shell{q.Site, n.subject.Account, q.SubscriptionARN})
				s.Findings = append(s.Findings, f)
			}
		}
		s.Counts[kind.severity] += count
	}
	return s
}

// Sort stably sorts findings by severity, worst first. It is used to merge several reports.
func Sort(findings []Finding) {
	slices.SortStableFunc(findings, func(a, b Finding) int { return a.Severity.compare(b.Severity) })
}

// examinePublicURL recommends a public URL for a multi-node cluster, so that links do not depend on a single member.
func (r *Report) examinePublicURL() {
	if r.facts.Members < 2 || r.facts.PublicURL != "" {
		return
	}
	r.seen(noPublicURL, Subject{Type: ClusterSubject, Name: r.facts.ClusterID}, "", func(sh shell) (string, string) {
		return fmt.Sprintf("The cluster has %d members and no public-url, so the links in SNS messages may point to a single node "+
			"and break when that node fails or is replaced. Set public-url to the load balancer's URL: holdfast settings set public-url URL",
			r.facts.Members), sh.holdfast("settings", "get", "public-url")
	})
}
