package console

import (
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/trouble"
)

// searchResult is the template data for search.html.
type searchResult struct {
	Text        string
	IsMessageID bool
	Queues      *queueList
	Topics      []admin.Topic
	TopicTotal  int
	Others      nameSearch
}

func searchPage(v *request) error {
	result := searchResult{Text: strings.Trim(v.httpRequest.FormValue("q"), " \t\r\n\ufeff\"'`,")} // strip characters left over from copying out of JSON or a log
	if result.Text == "" {
		return v.redirect("/queues")
	}
	if path, ok := pageOfAddress(result.Text); ok {
		return v.redirect(path)
	}
	_, result.IsMessageID = admin.ParseMessageID(result.Text)
	if in := parseQueueRef(v.httpRequest.FormValue("in")); result.IsMessageID && in.Name != "" {
		return v.redirect(in.Path("messages", result.Text))
	}
	if err := v.searchNames(&result); err != nil { // even for a message ID, since a name may contain a UUID
		return err
	}
	switch queues, topics, others := result.Queues.Rows, result.Topics, result.Others.Found; {
	case len(queues)+len(topics)+len(others) != 1:
	case len(queues) == 1:
		return v.redirect(pathOf("queues", queues[0].Account, queues[0].Name))
	case len(topics) == 1:
		return v.redirect(pathOf("topics", topics[0].Account, topics[0].Name))
	default:
		return v.redirect(subjectPath(others[0]))
	}
	return v.render(view{Template: "search.html", Title: "Search", Data: result})
}

// pageOfAddress returns the console page for a queue URL, or for the ARN of any resource that has a page.
func pageOfAddress(text string) (path string, ok bool) {
	if arn, ok := arns.Parse(text); ok {
		if name, ok := strings.CutPrefix(arn.Resource, "alarm:"); ok && arn.Service == "cloudwatch" {
			return subjectPath(trouble.Subject{Type: cloudwatchadmin.AlarmSubject, Account: arn.Account, Name: name}), true
		}
		switch kind, name, _ := strings.Cut(arn.Resource, "/"); arn.Service + " " + kind {
		case "events event-bus":
			return subjectPath(trouble.Subject{Type: trouble.BusSubject, Account: arn.Account, Name: name}), true
		case "scheduler schedule-group":
			return subjectPath(trouble.Subject{Type: trouble.ScheduleGroupSubject, Account: arn.Account, Name: name}), true
		case "events rule", "scheduler schedule":
			return subjectPath(trouble.SubjectOfSource(text)), true
		}
		section := map[string]string{"sqs": "queues", "sns": "topics"}[arn.Service]
		name, _, _ := strings.Cut(arn.Resource, ":")
		if group := trouble.SubjectOfTopic(arns.Key{Account: arn.Account, Name: name}); section == "topics" && group.Type != trouble.TopicSubject {
			return subjectPath(group), true
		}
		return pathOf(section, arn.Account, name), section != "" && arn.Account != "" && name != ""
	}
	address, err := url.Parse(text)
	if err != nil {
		return "", false
	}
	segments := strings.Split(strings.Trim(address.Path, "/"), "/")
	n := len(segments)
	if n < 2 || !arns.IsAccountID(segments[n-2]) {
		return "", false
	}
	return pathOf("queues", segments[n-2], segments[n-1]), true
}

func (v *request) searchNames(result *searchResult) (err error) {
	if result.Queues, err = v.listQueues(viewQuery{"match": result.Text}); err != nil {
		return err
	}
	result.TopicTotal, _, err = v.getPage("/topics"+viewQuery{"match": result.Text}.With("limit", topicRows), &result.Topics)
	if err != nil {
		return err
	}
	result.Others.text = result.Text
	return result.Others.run(v)
}
