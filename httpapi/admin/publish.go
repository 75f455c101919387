package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/sns"
)

// Publication is a message for a topic: the body of POST …/messages and of POST …/match.
type Publication struct {
	Message         string             `json:"message"`
	Structure       string             `json:"structure,omitempty"` // "json" if Message contains a separate text for each protocol
	Subject         string             `json:"subject,omitempty"`
	Attributes      []MessageAttribute `json:"attributes,omitempty"`
	GroupID         string             `json:"group_id,omitempty"`
	DeduplicationID string             `json:"deduplication_id,omitempty"`
}

// ParseAttributes parses message attributes from lines of the form NAME:TYPE=VALUE, or NAME=VALUE for the type String.
// White space around each part is ignored.
func ParseAttributes(lines []string) (attributes []MessageAttribute, err error) {
	for _, line := range lines {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		head, value, ok := strings.Cut(line, "=")
		name, dataType, _ := strings.Cut(head, ":")
		if !ok || name == "" {
			return nil, fmt.Errorf("invalid attribute %.80q: expected NAME=VALUE or NAME:TYPE=VALUE", line)
		}
		attributes = append(attributes, MessageAttribute{
			Name: strings.TrimSpace(name), Type: cmp.Or(strings.TrimSpace(dataType), "String"), Value: strings.TrimSpace(value),
		})
	}
	return attributes, nil
}

// Published is the response to POST /topics/{account}/{name}/messages.
type Published struct {
	MessageID string `json:"message_id"` // for a duplicate, the ID of the original message
	Index     uint64 `json:"index"`
}

func (s *server) postPublish(w http.ResponseWriter, r *http.Request) {
	key := sns.TopicKey(pathKey(r))
	entry, content, err := s.readPublication(r, key)
	if err != nil {
		s.fail(w, err)
		return
	}
	result, index, ok := s.doOnce(w, r, sns.PublishBatch{Topic: key, Entries: []sns.PublishEntry{entry}, Single: true}, content)
	if !ok {
		return
	}
	id := uuidText(result.(sns.PublishBatchResult).Entries[0].MessageID)
	s.Logger.Info("message published", "account", key.Account, "topic", key.Name, "message_id", id, "index", index)
	s.respond(w, Published{MessageID: id, Index: index})
}

// readPublication parses the request body with the API port's Publish code, so that both ports validate alike.
func (s *server) readPublication(r *http.Request, topic sns.TopicKey) (entry sns.PublishEntry, content []byte, err error) {
	if missing := s.missing(sns.SubscriptionKey{Topic: topic}); missing != "" {
		return entry, nil, refusef(http.StatusNotFound, "%s", missing)
	}
	publication, err := decodeBody[Publication](r)
	if err != nil {
		return entry, nil, err
	}
	var form awsquery.Form
	form.Reset()
	unreadable := form.Add([]byte(publication.parameters().Encode()))
	stamp := sns.Message{ID: wire.RandomUUID(), TopicARN: s.Node.Settings().ARNs().Topic(topic)}
	d := draft.Read(form.Root(), stamp, "", func(string) {}) // no required parameter can be missing
	if err := cmp.Or(unreadable, form.Root().Err()); err != nil {
		return entry, nil, refusef(http.StatusBadRequest, "%v", err)
	}
	if refusal := cmp.Or(d.Failure, d.Refusal); refusal != nil {
		return entry, nil, refusef(http.StatusBadRequest, "%s", words.SNS(refusal))
	}
	entry, content = d.Finish(topic, func(n int) []byte { return make([]byte, 0, n) })
	return entry, content, nil
}

// parameters returns the publication as the form parameters of the SNS Publish action.
func (p *Publication) parameters() url.Values {
	form := url.Values{"Message": {p.Message}}
	for name, value := range map[string]string{
		"MessageStructure": p.Structure, "Subject": p.Subject, "MessageGroupId": p.GroupID, "MessageDeduplicationId": p.DeduplicationID,
	} {
		if value != "" {
			form.Set(name, value)
		}
	}
	for i, a := range p.Attributes {
		entry, field := fmt.Sprintf("MessageAttributes.entry.%d.", i+1), "StringValue"
		if strings.HasPrefix(a.Type, "Binary") {
			field = "BinaryValue"
		}
		form.Set(entry+"Name", a.Name)
		form.Set(entry+"Value.DataType", cmp.Or(a.Type, "String"))
		form.Set(entry+"Value."+field, a.Value)
	}
	return form
}
