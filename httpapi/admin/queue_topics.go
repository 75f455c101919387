package admin

import (
	"net/http"
	"slices"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/sns"
)

// QueueTopics is the response to GET /queues/{account}/{name}/topics. It lists the topics that have a confirmed
// subscription with the queue as its endpoint or dead-letter queue.
type QueueTopics struct {
	Topics     []QueueTopic `json:"topics"`
	Withheld   int          `json:"withheld"`   // number of topics omitted because the caller may not read them
	Incomplete bool         `json:"incomplete"` // some subscriptions or targets were not examined

	// DeadLetterSubscriptions are the ARNs of the subscriptions to Topics that use the queue as their dead-letter queue.
	DeadLetterSubscriptions []string `json:"dead_letter_subscriptions,omitempty"`
	// DeadLetterTargets are the first 100 targets of rules and schedules that use the queue as their dead-letter queue.
	// They are listed only with ?targets=true.
	DeadLetterTargets []targetadmin.Redrivable `json:"dead_letter_targets,omitempty"`
}

// QueueTopic is a topic that sends messages to the queue.
type QueueTopic struct {
	Account     string `json:"account"`
	Name        string `json:"name"`
	Delivers    bool   `json:"delivers"`     // the queue is the endpoint of a subscription
	DeadLetters bool   `json:"dead_letters"` // the queue is the dead-letter queue of a subscription
}

func (s *server) getQueueTopics(w http.ResponseWriter, r *http.Request) {
	key, c, show := pathKey(r), callerOf(r), s.redactor(r)
	arn := sns.QueueARN{Region: s.Node.Settings().Region, Account: key.Account, Name: key.Name}
	response := QueueTopics{Topics: []QueueTopic{}}
	_, topics := s.Node.Checkups()
	for _, t := range topics {
		topic := QueueTopic{
			Account: t.Topic.Account, Name: t.Topic.Name,
			Delivers:    slices.ContainsFunc(t.Routes, func(route sns.Route) bool { return route.Queue == arn }),
			DeadLetters: slices.ContainsFunc(t.Routes, func(route sns.Route) bool { return route.DeadLetters == arn }),
		}
		switch {
		case !topic.Delivers && !topic.DeadLetters:
			response.Incomplete = response.Incomplete || c.sees(topic.Account) && len(t.Routes) < t.Confirmed
		case c.user != nil && s.permitUser(r, c, serviceTarget("sns", topic.Account, topic.Name), adminapi.ActionRead) != nil:
			response.Withheld++
		default:
			response.Topics = append(response.Topics, topic)
			for _, route := range t.Routes {
				if route.DeadLetters == arn {
					subscription := show.arn(sns.SubscriptionKey{Topic: t.Topic, ID: route.Subscription})
					response.DeadLetterSubscriptions = append(response.DeadLetterSubscriptions, subscription)
				}
			}
		}
	}
	if r.FormValue("targets") == "true" {
		var stopped bool
		response.DeadLetterTargets, stopped = s.deadLetterTargets(r, key)
		response.Incomplete = response.Incomplete || stopped
	}
	s.respond(w, response)
}
