package console

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

var queueGroups = []fieldGroup{
	{Legend: "Configuration", Fields: []field{
		{Name: "VisibilityTimeout", Label: "Visibility timeout (seconds)", Kind: numberField, Default: "30", Max: 43_200, Help: "0 to 43,200 (12 hours)."},
		{
			Name: "MessageRetentionPeriod", Label: "Message retention period (seconds)", Kind: numberField, Default: "345600", Min: 60, Max: 1_209_600,
			Help: "60 to 1,209,600 (14 days). Older messages are deleted.",
		},
		{Name: "DelaySeconds", Label: "Delivery delay (seconds)", Kind: numberField, Default: "0", Max: 900, Help: "0 to 900 (15 minutes)."},
		{
			Name: "MaximumMessageSize", Label: "Maximum message size (bytes)", Kind: numberField, Default: strconv.Itoa(sqs.MaxMessageSize),
			Min: 1024, Max: sqs.MaxMessageSize, Help: "1,024 to 1,048,576 (1 MiB).",
		},
		{
			Name: "ReceiveMessageWaitTimeSeconds", Label: "Receive message wait time (seconds)", Kind: numberField, Default: "0", Max: 20,
			Help: "0 to 20. More than 0 enables long polling.",
		},
		{Name: "InFlightLimit", Label: "In-flight message limit", Kind: numberField, Default: "0", Max: 1_000_000, Help: "0 uses the cluster's limit."},
		{Name: "PausedUntil", Label: "Paused until", Help: "A time such as 2030-01-31T09:00:00Z, or forever. Empty if the queue is not paused."},
	}},
	{Legend: "FIFO queue settings", FIFO: true, Fields: []field{
		{Name: "DeduplicationScope", Label: "Deduplication scope", Kind: choiceField, Default: "queue", Choices: []choice{
			{"queue", "Queue"}, {"messageGroup", "Message group"},
		}},
		{Name: "FifoThroughputLimit", Label: "FIFO throughput limit", Kind: choiceField, Default: "perQueue", Choices: []choice{
			{"perQueue", "Per queue"}, {"perMessageGroupId", "Per message group ID"},
		}},
		contentBasedField,
		{
			Name: "ParkAfterReceives", Label: "Park a group after receives", Kind: numberField, Default: "0", Max: 1000,
			Help: "Parks a message group when its first message has been received this often. 0 never parks.",
		},
	}},
	{Legend: "Dead-letter queue", Fields: []field{
		{
			Name: "DeadLetterQueue", Label: "Dead-letter queue", Kind: queueField, Parameter: true, Aliases: deadLetterAliases,
			Help: "An existing queue of the same type, or empty for none.",
		},
		{
			Name: "MaxReceiveCount", Label: "Maximum receives", Kind: numberField, Parameter: true, Default: "5", Min: 1, Max: sqs.MaxRedriveCount,
			Help: "Receives before a message is dead-lettered.",
		},
	}},
	{Legend: "Policies", Folded: true, Fields: []field{
		{Name: "Policy", Label: "Access policy", Kind: documentField, Help: "JSON that defines who can access the queue."},
		{Name: "RedriveAllowPolicy", Label: "Redrive allow policy", Kind: documentField, Help: "JSON that defines which queues can use this one as their dead-letter queue."},
	}},
}

var deadLetterAliases = []string{"RedrivePolicy", "deadLetterTargetArn"}

var contentBasedField = field{
	Name: "ContentBasedDeduplication", Label: "Content-based deduplication", Kind: checkboxField, Help: "Uses a hash of the body as the deduplication ID.",
}

func queueSubject(account, name string) trouble.Subject {
	return trouble.Subject{Type: trouble.QueueSubject, Account: account, Name: name}
}

func createQueue(v *request) error {
	f := queueCreation.form(v, queueGroups)
	return f.serveCreation(v, func(a *api) (string, error) {
		name, fifo, err := queueCreation.check(v, f)
		if err != nil {
			return "", err
		}
		attributes := changedQueueAttributes(a, f, fifo)
		if fifo {
			attributes["FifoQueue"] = "true"
		}
		_, err = a.SQS.CreateQueue(v.httpRequest.Context(), &awssqs.CreateQueueInput{QueueName: &name, Attributes: attributes})
		return donePath("queue", "created", queueSubject(f.Account, name)), err
	})
}

func (v *request) editQueueButton(q queueRef) action {
	return action{Label: "Edit", Path: q.Path("edit"), Denied: v.mayCall("sqs:SetQueueAttributes", queueSubject(q.Account, q.Name))}
}

func editQueue(v *request) error {
	q := v.queueRef()
	var queue admin.QueueDetails
	if err := v.get(q.Path(), &queue); err != nil {
		return err
	}
	fifo, incarnation := sqs.IsFIFO(q.Name), strconv.FormatUint(queue.Incarnation, 10)
	f := formBehind(v.editQueueButton(q), "Edit queue "+q.Name, q.Account, []crumb{{"Queues", "/queues"}, {q.Name, q.Path()}})
	f.Groups, f.Hidden, f.frame.SearchIn = groupsFor(queueGroups, fifo, queue.Attributes), map[string]string{"incarnation": incarnation}, q.String()
	current := maps.Clone(queue.Attributes)
	current["PausedUntil"] = pauseEnd(current["PausedUntil"])
	var redrive struct{ MaxReceiveCount json.Number }
	if json.Unmarshal([]byte(current["RedrivePolicy"]), &redrive) == nil {
		current["DeadLetterQueue"], current["MaxReceiveCount"] = parseQueueRef(queue.DeadLetterQueue).Name, redrive.MaxReceiveCount.String()
	}
	f.load(v, current)
	// These two fields are saved together as RedrivePolicy. Refresh a field that the user did not edit, so that saving
	// does not restore its value from when the page was loaded.
	for _, name := range []string{"DeadLetterQueue", "MaxReceiveCount"} {
		if !f.changed(name) && (name == "DeadLetterQueue" || current[name] != "") {
			f.Values[name], f.Original[name] = current[name], current[name]
		}
	}
	return f.serve(v, func(a *api) (string, error) {
		if f.Hidden["incarnation"] != incarnation {
			return "", refusef(http.StatusConflict, "the queue was deleted and recreated after this page was loaded")
		}
		attributes := changedQueueAttributes(a, f, fifo)
		if len(attributes) == 0 {
			return donePath("queue", "unchanged", queueSubject(q.Account, q.Name)), nil
		}
		_, err := a.SQS.SetQueueAttributes(v.httpRequest.Context(), &awssqs.SetQueueAttributesInput{QueueUrl: &q.Name, Attributes: attributes})
		return donePath("queue", "updated", queueSubject(q.Account, q.Name)), err
	})
}

func changedQueueAttributes(a *api, f *resourceForm, fifo bool) map[string]string {
	attributes := f.differences(groupsFor(f.Groups, fifo, nil), f.Original)
	if value, changed := attributes["PausedUntil"]; changed && value == "" {
		attributes["PausedUntil"] = "0"
	}
	switch target := f.value("DeadLetterQueue"); {
	case target != "" && (f.changed("DeadLetterQueue") || f.changed("MaxReceiveCount")):
		attributes["RedrivePolicy"] = jsonObject("deadLetterTargetArn", a.queueARN(target), "maxReceiveCount", f.value("MaxReceiveCount"))
	case f.changed("DeadLetterQueue"):
		attributes["RedrivePolicy"] = ""
	}
	return attributes
}

// queueARN returns the ARN of a queue given by name, URL or ARN.
func (a *api) queueARN(queue string) string {
	if key, ok := a.queueAt(queue); ok {
		return a.Scope.Queue(key)
	}
	if strings.HasPrefix(queue, "arn:") {
		return queue
	}
	return a.QueueARN(queue)
}

// queueAt returns the queue that text names, if it is a queue's URL. Unlike the API, it rejects a longer path, except
// that of this cluster's URL, because such a URL is more likely a webhook's.
func (a *api) queueAt(text string) (arns.Key, bool) {
	u, err := url.Parse(strings.TrimPrefix(text, a.url))
	if err != nil {
		return arns.Key{}, false
	}
	key, ok := sqsdraft.ParseQueuePath(u.Path)
	return arns.Key{Account: key.Account, Name: key.Name}, ok && strings.Count(strings.Trim(u.Path, "/"), "/") == 1
}

// queueName returns the name in an ARN if the queue is in this account and region.
func (a *api) queueName(queueARN string) (string, bool) {
	arn, _ := arns.Parse(queueARN)
	return arn.Resource, a.IsQueue(queueARN, arn.Resource)
}

// jsonObject encodes alternating names and values as a JSON object.
func jsonObject(members ...string) string {
	object := map[string]string{}
	for pair := range slices.Chunk(members, 2) {
		object[pair[0]] = pair[1]
	}
	text, _ := json.Marshal(object) // strings always encode
	return string(text)
}
