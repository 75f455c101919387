package admin

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/http"

	"holdfast.internal/sns"
)

// maxMatches is the page size of a publish dry run. The state machine is blocked while the policies of that many queues
// are evaluated.
const maxMatches = 100

// Matches is the response to POST /topics/{account}/{name}/match, which is a dry run of a publish.
type Matches struct {
	Subscriptions []Match `json:"subscriptions"`
	Next          string  `json:"next"` // ?after= value for the next page; empty on the last page
}

// Match is what a subscription would do with a message.
type Match struct {
	ARN      string `json:"arn"`
	Protocol string `json:"protocol"`
	Endpoint string `json:"endpoint"`
	// Outcome is delivered, held (delivered later), filtered, failed or skipped.
	Outcome string       `json:"outcome"`
	Reason  string       `json:"reason,omitempty"`
	Filter  []FilterLine `json:"filter,omitempty"`
}

// FilterLine is one line of a filter policy that is formatted with one key per line.
type FilterLine struct {
	Text      string `json:"text"`
	Objection string `json:"objection,omitempty"` // why the message does not match this line
}

// Receivers counts the subscriptions that would get the message.
func (m *Matches) Receivers() (n int) {
	for _, s := range m.Subscriptions {
		if s.Outcome == "delivered" || s.Outcome == "held" {
			n++
		}
	}
	return n
}

// postMatch dry-runs a publish against one page of subscriptions. It writes nothing to the Raft log.
func (s *server) postMatch(w http.ResponseWriter, r *http.Request) {
	key, show := sns.TopicKey(pathKey(r)), s.redactor(r)
	after, badPlace := parsePlace(show, key, r.FormValue("after"))
	limit, badLimit := parseLimit(r, maxMatches, maxMatches)
	if err := cmp.Or(badPlace, badLimit); err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	entry, content, err := s.readPublication(r, key)
	if err != nil {
		s.fail(w, err)
		return
	}
	entry.Content = content
	if sns.IsFIFO(key.Name) && !show.seesMessages(key) {
		makeUnique(&entry)
	}
	dryRun, refusal := s.Node.TryPublish(sns.DryRunQuery{Topic: key, Entry: entry, After: after, Limit: s.fittingSubscriptions(key, after, limit)})
	if refusal != nil {
		s.respondWithError(w, refusal)
		return
	}
	forecasts := dryRun.Forecasts()
	response := Matches{Subscriptions: each(forecasts, func(v sns.Forecast) Match { return newMatch(show, &v) })}
	if dryRun.More {
		response.Next = placeText(show, sns.PlaceOf(forecasts[len(forecasts)-1].ListedSubscription))
	}
	s.respond(w, response)
}

// makeUnique stops a dry run from reporting a duplicate, which would let the caller guess a published message.
func makeUnique(entry *sns.PublishEntry) {
	_, _ = rand.Read(entry.SHA256[:]) // never fails
	if entry.DeduplicationID != "" {
		entry.DeduplicationID = rand.Text()
	}
}

func newMatch(show *redactor, v *sns.Forecast) Match {
	key := sns.SubscriptionKey{Topic: v.Topic, ID: v.Subscription}
	m := Match{
		ARN: show.arn(key), Protocol: v.Protocol.String(),
		Endpoint: sns.MaskedEndpoint(v.Protocol, v.Endpoint), Filter: each(v.Lines, newFilterLine),
	}
	if m.Outcome, m.Reason = describeFate(v); m.Outcome == "delivered" {
		if problem := show.server.invocationProblem(key, v.Protocol, v.Endpoint); problem != "" {
			m.Outcome, m.Reason = "held", problem
		}
	}
	return m
}

func describeFate(v *sns.Forecast) (outcome, reason string) {
	switch v.Fate {
	case sns.WouldWaitForResume:
		return "held", "the subscription is paused"
	case sns.WouldWaitForReplay:
		return "held", "the subscription is replaying archived messages first"
	case sns.WouldFail:
		return "failed", failureReason(v)
	case sns.WouldBeFiltered:
		return "filtered", filterReasons[v.Filter]
	case sns.WouldBeDuplicate:
		return "skipped", "a message with this deduplication ID was published within the deduplication interval"
	case sns.WouldBeUnconfirmed:
		return "skipped", "the subscription is not confirmed"
	case sns.WouldBeWithheld:
		return "skipped", "the EndingPoint of the subscription's ReplayPolicy has passed"
	}
	if v.Protocol == sns.SMS {
		return "delivered", "SMS messages are logged, not sent"
	}
	return "delivered", ""
}

func failureReason(v *sns.Forecast) string {
	switch {
	case v.Failure != sns.Unsuitable:
		return v.Failure.String()
	case v.Protocol == sns.SQS:
		return fmt.Sprintf("raw delivery allows at most %d attributes, and only characters that SQS accepts", sns.MaxQueueAttributes)
	}
	return "this cluster does not support the protocol " + v.Protocol.String()
}

var filterReasons = map[sns.FilterOutcome]string{
	sns.FilteredOutMessageAttributes:   "the attributes do not match the filter",
	sns.FilteredOutMessageBody:         "the body does not match the filter",
	sns.FilteredOutNoMessageAttributes: "the filter applies to message attributes, not to the body, and the message has no attributes",
	sns.FilteredOutInvalidAttributes:   "a String.Array is not a JSON array of strings, numbers, booleans and nulls",
	sns.FilteredOutInvalidMessageBody:  "the filter applies to the message body, which is not a JSON object",
}

func newFilterLine(l sns.FilterLine) FilterLine {
	line := FilterLine{Text: l.Text}
	switch l.Objection {
	case sns.KeyMissing:
		line.Objection = "the message has no value for this key"
	case sns.ValueDiffers:
		line.Objection = "the message has " + l.Found
	case sns.NotANumber:
		line.Objection = "the message has " + l.Found + ", which is a String, not a Number"
	case sns.ValuesApart:
		line.Objection = "the value matches, but not in the same array element as the other keys"
	}
	return line
}
