package checker

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// postStall is the limit on harness stalls during a message's delivery attempts. At or above it, the retries are not
// checked, because the broker may have timed out an attempt that the endpoint saw late or believes it responded to.
const postStall = 5 * time.Second

func postAccepted(o *history.Operation) bool {
	return o.Status >= http.StatusOK && o.Status < http.StatusMultipleChoices
}

// postFinal reports whether the endpoint's response rules out a retry.
func postFinal(o *history.Operation) bool {
	return o.Status != 0 && o.Status != http.StatusTooManyRequests && o.Status < http.StatusInternalServerError
}

// delaysPosts reports whether a fault delays packets to the endpoint, so that two attempts may arrive back to back.
func delaysPosts(fault *history.Operation) bool {
	return fault.Fault == "split" || fault.Fault == "cut-answers"
}

func checkRetries(r *run, v *verdict) {
	for _, t := range r.topics {
		if !t.Endpoints {
			continue
		}
		for _, s := range t.subscriptions {
			for _, p := range t.publishes {
				if len(s.posts[p]) > 1 {
					t.checkSchedule(r, v, p, s.posts[p])
				}
				if len(s.copies[p]) > 0 {
					t.checkPermanentFailures(v, p, s.posts[p], s.copies[p][0].Operation)
				}
			}
		}
	}
}

// checkSchedule checks the delivery attempts of one message against the retry policy. A leader can fail before it
// records an attempt, so one extra or early attempt is allowed per election.
func (t *topic) checkSchedule(r *run, v *verdict, p *publish, posts []*history.Operation) {
	last := posts[len(posts)-1]
	v.counters[PostsRetried] += len(posts) - 1
	if len(r.cluster.faultsWithin(posts[0].Call, last.Call)) > 0 {
		v.counters[RetriesAcrossFaults]++
	}
	elections, known := r.cluster.elections(p.Call, last.Call)
	if !known || r.cluster.stoodStill(p.Call, last.Call) >= postStall {
		return
	}
	faults := r.cluster.faultsWithin(p.Call, last.Call)
	early, final := t.earlyPosts(posts), slices.IndexFunc(posts, postFinal)
	switch {
	case len(posts) > 1+t.Retries+elections:
		v.report(r.atLeader(p.shownBy(posts[1+t.Retries+elections], posts...)),
			"%s was posted to endpoint %s %d times; the policy allows %d attempts, and leader changes explain at most %d more",
			p, last.Subscription, len(posts), 1+t.Retries, elections)
	case len(early) > elections && !slices.ContainsFunc(faults, delaysPosts):
		v.report(r.atLeader(p.shownBy(early[elections], posts...)),
			"%s was posted to endpoint %s again at %s s, before the policy's delay of %s had elapsed; leader changes explain at most %d of its %d early attempts",
			p, last.Subscription, seconds(early[elections].Call), t.RetryDelay, elections, len(early))
	case final >= 0 && posts[final] != last && elections == 0 && len(faults) == 0:
		v.report(r.atLeader(p.shownBy(posts[final+1], posts...)),
			"%s was posted to endpoint %s again at %s s, although the response %d at %s s was final and the leader did not change",
			p, last.Subscription, seconds(posts[final+1].Call), posts[final].Status, seconds(posts[final].Call))
	}
}

// earlyPosts returns the fewest attempts that must be removed for the rest to be at least RetryDelay apart.
func (t *topic) earlyPosts(posts []*history.Operation) (early []*history.Operation) {
	var due time.Duration
	for _, o := range posts {
		if o.Call < due {
			early = append(early, o)
		} else {
			due = o.Call + t.RetryDelay
		}
	}
	return early
}

// checkPermanentFailures reports a message that was dead-lettered before its retries can have run out. It uses time,
// not the attempt count, because the endpoint does not see attempts that fail in transit or that a circuit breaker
// blocks.
func (t *topic) checkPermanentFailures(v *verdict, p *publish, posts []*history.Operation, letter *history.Operation) {
	if slices.ContainsFunc(posts, func(o *history.Operation) bool { return postFinal(o) && !postAccepted(o) }) {
		return
	}
	v.counters[RetriesUsedUp]++
	if end := p.Call + time.Duration(t.Retries)*t.RetryDelay; letter.Return < end {
		v.report(p.shownBy(letter, posts...), "%s was in the dead-letter queue by %s s, although endpoint %s had not rejected it permanently and its retries last until %s s",
			p, seconds(letter.Return), letter.Subscription, seconds(end))
	}
}
