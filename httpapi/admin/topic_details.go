package admin

import (
	"cmp"
	"encoding/json"
	"net/http"

	"holdfast.internal/sns"
)

// TopicDetails is the response to GET /topics/{account}/{name}.
type TopicDetails struct {
	Topic
	ARN        string            `json:"arn"`
	Attributes map[string]string `json:"attributes"` // only the attributes that were set
	Tags       map[string]string `json:"tags"`
}

// SubscriptionSettings is the part of a Subscription that controls which messages it receives and how.
type SubscriptionSettings struct {
	Raw             bool   `json:"raw,omitempty"`
	FilterPolicy    string `json:"filter_policy,omitempty"`
	FilterScope     string `json:"filter_scope,omitempty"`      // MessageAttributes or MessageBody; set only with a filter policy
	DeadLetterQueue string `json:"dead_letter_queue,omitempty"` // ARN of the dead-letter queue
}

func (s *server) getTopic(w http.ResponseWriter, r *http.Request) {
	key := sns.TopicKey(pathKey(r))
	census, _, ok := s.Node.Topic(key, sns.SubscriptionPlace{}, 1)
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchTopic)
		return
	}
	details := TopicDetails{
		Topic: newTopic(s.redactor(r), census, s.jobsByTopic()[key]), ARN: s.Node.Settings().ARNs().Topic(key),
		Attributes: map[string]string{}, Tags: map[string]string{},
	}
	for _, a := range askTopics[sns.GetTopicAttributesResult](s.Node, sns.GetTopicAttributes{Topic: key}).Attributes {
		details.Attributes[string(a.Name)] = a.Value
	}
	for _, t := range askTopics[sns.ListTagsForResourceResult](s.Node, sns.ListTagsForResource{Topic: key}).Tags {
		details.Tags[t.Key] = t.Value
	}
	s.respond(w, details)
}

func (s *server) subscriptionSettings(key sns.SubscriptionKey) SubscriptionSettings {
	read, values := sns.GetSubscriptionAttributes{Topic: key.Topic, Subscription: key.ID}, map[sns.AttributeName]string{}
	for _, a := range askTopics[sns.GetSubscriptionAttributesResult](s.Node, read).Attributes {
		values[a.Name] = a.Value
	}
	settings := SubscriptionSettings{Raw: values[sns.RawMessageDelivery] == "true"}
	if filter := values[sns.FilterPolicyAttribute]; !sns.EmptyFilterPolicy(filter) {
		settings.FilterPolicy, settings.FilterScope = filter, cmp.Or(values[sns.FilterPolicyScope], sns.MessageAttributesScope.String())
	}
	var redrive struct{ DeadLetterTargetARN string }
	if json.Unmarshal([]byte(values[sns.RedrivePolicy]), &redrive) == nil {
		settings.DeadLetterQueue = redrive.DeadLetterTargetARN
	}
	return settings
}

// askTopics runs an SNS read. It returns the zero result if the resource is damaged or has been deleted.
func askTopics[R sns.Result](node Node, q sns.Read) R {
	result, _ := node.AskTopics(q)
	response, _ := result.(R)
	return response
}
