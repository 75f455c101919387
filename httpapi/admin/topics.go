package admin

import (
	"math"
	"net/http"
	"strings"

	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// Topic is an element of GET /topics. Counters run since the topic was made.
type Topic struct {
	Account   string `json:"account"`
	Name      string `json:"name"`
	CreatedMS int64  `json:"created_ms"` // since the Unix epoch
	Confirmed int    `json:"confirmed"`  // subscriptions
	Pending   int    `json:"pending"`    // subscriptions that wait for their confirmation
	Waiting   int    `json:"waiting"`    // publishes that are not at all subscriptions yet
	Published uint64 `json:"published"`
	Delivered uint64 `json:"delivered"` // copies that reached their queue or endpoint
	Filtered  uint64 `json:"filtered"`  // copies that a filter policy kept back
	Failed    uint64 `json:"failed"`    // copies that were given up
	Redriven  uint64 `json:"redriven"`  // of those, copies in a dead-letter queue
	Damaged   bool   `json:"damaged"`
	Jobs      int    `json:"jobs"` // deliveries to endpoints that have not succeeded yet

	Archive *Archive `json:"archive,omitempty"`
}

// TopicSubscriptions is the answer of GET /topics/{account}/{name}/subscriptions.
type TopicSubscriptions struct {
	Topic         Topic          `json:"topic"`
	Subscriptions []Subscription `json:"subscriptions"`
	Next          string         `json:"next"` // ?after= of the next page; empty on the last
}

// getTopics answers with the topics of listFilter, by account and name; with ?limit=, with a page.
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

// jobsByTopic adds up the protocols of each topic.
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

// A page has at most maxSubscriptions, whose filter policies total at most maxFilterBytes, the size
// of the largest one.
const (
	maxSubscriptions = 1000
	maxFilterBytes   = 256 << 10
)

// fittingSubscriptions lowers the limit of a page, to no less than 1, so that it keeps to maxFilterBytes.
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

// getSubscriptions answers with a page of a topic's subscriptions, in the order of
// protocol and endpoint.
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
			shown.Token = "" // it would confirm in the name of the endpoint's owner
		}
		response.Subscriptions = append(response.Subscriptions, shown)
	}
	if page.More {
		response.Next = placeText(show, sns.PlaceOf(page.Subscriptions[len(page.Subscriptions)-1]))
	}
	s.respond(w, response)
}

// placeText is what a page of subscriptions goes on behind.
func placeText(show *redactor, p sns.SubscriptionPlace) string {
	return p.Protocol.String() + " " + show.id(sns.SubscriptionKey{Topic: p.Topic, ID: p.Subscription}) + " " + p.Endpoint
}

// parsePlace reads what placeText has written; an empty text is the start.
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

// postSigningKey makes a new key for SNS messages.
func (s *server) postSigningKey(w http.ResponseWriter, r *http.Request) {
	name, err := s.Node.RotateSigningKey(r.Context())
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	s.Logger.Info("signing key added", "certificate", name)
	s.respond(w, map[string]string{"certificate": name})
}

// getSigningCertificates answers with the certificates of SNS messages in PEM, by the last part
// of their URLs. The API port gives them to anybody.
func (s *server) getSigningCertificates(w http.ResponseWriter, _ *http.Request) {
	certificates := map[string]string{}
	for _, key := range s.Node.Settings().SigningKeys {
		certificates[key.CertificateName()] = string(key.CertificatePEM())
	}
	s.respond(w, certificates)
}
