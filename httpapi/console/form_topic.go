package console

import (
	"maps"
	"net/http"
	"slices"
	"strconv"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

var topicGroups = []fieldGroup{
	{Legend: "Configuration", Fields: []field{
		{Name: "DisplayName", Label: "Display name", Help: "Optional. Up to 100 characters."},
		{
			Name: "MaximumMessageSize", Label: "Maximum message size (bytes)", Kind: numberField, Default: strconv.Itoa(sns.MaxMessageSize),
			Min: 1024, Max: sns.MaxLargeMessageSize, Help: "1,024 to 1,048,576 (1 MiB).",
		},
		{Name: "SignatureVersion", Label: "Signature version", Kind: choiceField, Default: "1", Choices: []choice{{"1", "1 (SHA1)"}, {"2", "2 (SHA256)"}}},
	}},
	{Legend: "FIFO topic settings", FIFO: true, Fields: []field{
		{Name: "FifoThroughputScope", Label: "Throughput scope", Kind: choiceField, Default: "Topic", Choices: []choice{
			{"Topic", "Topic"}, {"MessageGroup", "Message group"},
		}},
		contentBasedField,
	}},
	{Legend: "Policies", Folded: true, Fields: []field{
		{Name: "Policy", Label: "Access policy", Kind: documentField, Help: "JSON that defines who can access the topic. If empty, only the owner's account can."},
		deliveryPolicyField,
	}},
}

var deliveryPolicyField = field{
	Name: "DeliveryPolicy", Label: "Delivery policy (HTTP/S)", Kind: documentField, Help: "JSON that defines how failed HTTP and HTTPS deliveries are retried.",
}

func topicSubject(account, name string) trouble.Subject {
	return trouble.Subject{Type: trouble.TopicSubject, Account: account, Name: name}
}

func (t shownTopic) subject() trouble.Subject { return topicSubject(t.Account, t.Name) }

func (t shownTopic) crumbs() []crumb { return []crumb{{"Topics", "/topics"}, {t.Name, t.Path}} }

func createTopic(v *request) error {
	f := topicCreation.form(v, topicGroups)
	return f.serveCreation(v, func(a *api) (string, error) {
		name, fifo, err := topicCreation.check(v, f)
		if err != nil {
			return "", err
		}
		attributes := f.differences(groupsFor(f.Groups, fifo, nil), f.Original)
		if fifo {
			attributes["FifoTopic"] = "true"
		}
		_, err = a.SNS.CreateTopic(v.httpRequest.Context(), &awssns.CreateTopicInput{Name: &name, Attributes: attributes})
		return donePath("topic", "created", topicSubject(f.Account, name)), err
	})
}

func (v *request) editTopicButton(account, name string) action {
	return action{Label: "Edit", Path: pathOf("topics", account, name, "edit"), Denied: v.mayCall("sns:SetTopicAttributes", topicSubject(account, name))}
}

func editTopic(v *request) error {
	t, err := v.topic()
	if err != nil {
		return err
	}
	fifo, created := sns.IsFIFO(t.Name), strconv.FormatInt(t.CreatedMS, 10)
	f := formBehind(v.editTopicButton(t.Account, t.Name), "Edit topic "+t.Name, t.Account, t.crumbs())
	f.Groups, f.Hidden = groupsFor(topicGroups, fifo, t.Attributes), map[string]string{"created": created}
	f.load(v, t.Attributes)
	return f.serve(v, func(a *api) (string, error) {
		if f.Hidden["created"] != created {
			return "", refusef(http.StatusConflict, "the topic was deleted and recreated after this page was loaded")
		}
		attributes := f.differences(f.Groups, f.Original)
		if len(attributes) == 0 {
			return donePath("topic", "unchanged", t.subject()), nil
		}
		for _, name := range slices.Sorted(maps.Keys(attributes)) {
			value := attributes[name]
			if name == "Policy" && value == "" { // SNS rejects an empty policy
				value = sns.DefaultPolicyIn(a.Scope, sns.TopicKey{Account: t.Account, Name: t.Name})
			}
			input := &awssns.SetTopicAttributesInput{TopicArn: &t.ARN, AttributeName: &name, AttributeValue: &value}
			if _, err := a.SNS.SetTopicAttributes(v.httpRequest.Context(), input); err != nil {
				return "", err
			}
			f.applied(name)
		}
		return donePath("topic", "updated", t.subject()), nil
	})
}
