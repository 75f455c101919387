package admin

import (
	"math"
	"net/http"
	"strings"

	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// Topic is an element of GET /topics. Counters are cumulative since the topic was created.
type Topic struct {
	Account   string `json:"account"`
	Name      string `json:"name"`
	CreatedMS int64  `json:"created_ms"` // Unix milliseconds
	Confirmed int    `json:"confirmed"`  // confirmed subscriptions
	Pending   int    `json:"pending"`    // subscriptions pending confirmation
	Waiting   int    `json:"waiting"`    // publishes whose fan-out is not complete
	Published uint64 `json:"published"`
	Delivered uint64 `json:"delivered"` // copies that reached their queue or endpoint
	Filtered  uint64 `json:"filtered"`  // copies rejected by a filter policy
	Failed    uint64 `json:"failed"`    // copies whose delivery failed permanently
	Redriven  uint64 `json:"redriven"`  // failed copies that were moved to a dead-letter queue
	Damaged   bool   `json:"damaged"`
	Jobs      int    `json:"jobs"` // pending deliveries to endpoints

	Archive *Archive `json:"archive,omitempty"`
}

// TopicSubscriptions is the response to GET /topics/{account}/{name}/subscriptions.
type TopicSubscriptions struct {
	Topic         Topic          `json:"topic"`
	Subscriptions []Subscription `json:"subscriptions"`
	Next          string         `json:"next"` // value of ?after= for the next page; empty on the last page
}

// getTopics lists the topics that pass listFilter, sorted by account and name. ?limit= enables pagination.
func (s *server) getTopics(w http.ResponseWriter, r *http.Request) {
	limit, err := parseLimit(r, math.MaxInt, maxListed)
	after := r.FormValue("after")
	afterAccount, afterName, ok := strings.Cut(after, "/")
	if after != "" && !ok {
		err = badCursor(after)
	}
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	listed, jobs, show := s.listFilter(r, trouble.TopicSubject), s.jobsByTopic(), s.redactor(r)
	topics, total, next := []Topic{}, 0, ""
	for _, t := range s.Node.Topics() {
		if !listed(t.Topic.Account, t.Topic.Name) {
			continue
		}
		total++
		switch {
		case t.Topic.Account < afterAccount, t.Topic.Account == afterAccount && t.Topic.Name <= afterName:
		case len(topics) < limit:
			topics = append(topics, newTopic(show, t, jobs[t.Topic]))
		case next == "":
			next = topics[limit-1].Account + "/" + topics[limit-1].Name
		}
	}
	setPageHeaders(w, total, next)
	s.respond(w, topics)
}

// jobsByTopic returns each topic's delivery statistics, summed over all protocols.
func (s *server) jobsByTopic() map[sns.TopicKey]sns.JobCensus {
	sums := map[sns.TopicKey]sns.JobCensus{}
	for _, c := range s.Node.JobCensus() {
		sum := sums[c.Topic]
		addJobs(&sum, &c)
		sums[c.Topic] = sum
	}
	return sums
}

func newTopic(show *redactor, t sns.TopicCensus, jobs sns.JobCensus) Topic {
	return Topic{
		Account: t.Topic.Account, Name: t.Topic.Name, CreatedMS: int64(t.CreatedAt), Confirmed: t.Confirmed, Pending: t.Pending,
		Waiting: t.Waiting, Published: t.Published, Delivered: t.Delivered + jobs.Delivered, Filtered: t.Filtered, Failed: t.Failed + jobs.Failed,
		Redriven: t.Redriven + jobs.Redriven, Jobs: jobs.Jobs, Damaged: t.Damaged, Archive: newArchive(show, t.Topic, t.Archive),
	}
}

// A page holds at most maxSubscriptions subscriptions, whose filter policies total at most maxFilterBytes (the size of
// the largest valid policy).
const (
	maxSubscriptions = 1000
	maxFilterBytes   = 256 << 10
)

// fittingSubscriptions reduces a page limit, to no less than 1, so that the filter policies fit in maxFilterBytes.
func (s *server) fittingSubscriptions(topic sns.TopicKey, after sns.SubscriptionPlace, limit int) int {
	_, page, _ := s.Node.Topic(topic, after, limit)
	size := 0
	for i, sub := range page.Subscriptions {
		size += len(s.subscriptionSettings(sns.SubscriptionKey{Topic: topic, ID: sub.Subscription}).FilterPolicy)
		if size > maxFilterBytes {
			return max(i, 1)
		}
	}
	return limit
}

// getSubscriptions responds with a page of a topic's subscriptions, sorted by protocol and endpoint.
func (s *server) getSubscriptions(w http.ResponseWriter, r *http.Request) {
	key, show := sns.TopicKey(pathKey(r)), s.redactor(r)
	after, err := parsePlace(show, key, r.FormValue("after"))
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	limit, err := parseLimit(r, maxSubscriptions, maxSubscriptions)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	census, page, ok := s.Node.Topic(key, after, s.fittingSubscriptions(key, after, limit))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchTopic)
		return
	}
	settings := s.Node.Settings()
	response := TopicSubscriptions{Topic: newTopic(show, census, s.jobsByTopic()[key]), Subscriptions: []Subscription{}}
	for _, sub := range page.Subscriptions {
		shown := s.newSubscription(show, &settings, sub)
		if !callerOf(r).isOperator() {
			shown.Token = "" // the token would let the caller confirm on behalf of the endpoint's owner
		}
		response.Subscriptions = append(response.Subscriptions, shown)
	}
	if page.More {
		response.Next = placeText(show, sns.PlaceOf(page.Subscriptions[len(page.Subscriptions)-1]))
	}
	s.respond(w, response)
}

// placeText encodes the cursor after which the next page of subscriptions starts.
func placeText(show *redactor, p sns.SubscriptionPlace) string {
	return p.Protocol.String() + " " + show.id(sns.SubscriptionKey{Topic: p.Topic, ID: p.Subscription}) + " " + p.Endpoint
}

// parsePlace decodes a cursor written by placeText. An empty cursor means the first page.
func parsePlace(show *redactor, topic sns.TopicKey, text string) (p sns.SubscriptionPlace, err error) {
	if text == "" {
		return p, nil
	}
	protocol, rest, _ := strings.Cut(text, " ")
	id, endpoint, _ := strings.Cut(rest, " ")
	p.Protocol, p.Endpoint = sns.ParseProtocol(protocol), endpoint
	var ok bool
	if p.Subscription, ok = show.parseCursorID(topic, id); !ok || p.Protocol == 0 {
		return p, badCursor(text)
	}
	return p, nil
}

// postSigningKey creates a new key for signing SNS messages.
func (s *server) postSigningKey(w http.ResponseWriter, r *http.Request) {
	name, err := s.Node.RotateSigningKey(r.Context())
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	s.Logger.Info("signing key added", "certificate", name)
	s.respond(w, map[string]string{"certificate": name})
}

// getSigningCertificates responds with the SNS signing certificates in PEM, keyed by the last segment of their URLs.
// They are public: the API port serves them without authentication.
func (s *server) getSigningCertificates(w http.ResponseWriter, _ *http.Request) {
	certificates := map[string]string{}
	for _, key := range s.Node.Settings().SigningKeys {
		certificates[key.CertificateName()] = string(key.CertificatePEM())
	}
	s.respond(w, certificates)
}
