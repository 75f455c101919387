package console

import (
	"net/http"
	"slices"
	"strconv"

	"holdfast.internal/sqs"
)

// creation holds the parameters of the shared form that creates a queue or a topic.
type creation struct {
	noun, section, action string // for example "queue", "queues", "sqs:CreateQueue"
	maxName               int
}

var (
	queueCreation = creation{"queue", "queues", "sqs:CreateQueue", sqs.MaxQueueName}
	topicCreation = creation{"topic", "topics", "sns:CreateTopic", 256}
)

func (c creation) button(v *request) action { return v.createButton(c.noun, c.section, c.action) }

func (c creation) form(v *request, groups []fieldGroup) *resourceForm {
	details := fieldGroup{Legend: "Details", Fields: []field{
		{
			Name: "Name", Label: "Name", Parameter: true, Required: true, Aliases: []string{"alphanumeric"},
			Help: "Up to " + strconv.Itoa(c.maxName) + " letters, digits, hyphens and underscores. A FIFO name must end in .fifo.",
		},
		{
			Name: "Type", Label: "Type", Parameter: true, Kind: choiceField, Default: "standard",
			Choices: []choice{{"standard", "Standard"}, {"fifo", "FIFO"}}, Help: "The type cannot be changed later.",
		},
	}}
	f := formBehind(c.button(v), "Create "+c.noun, "", []crumb{{capitalized(c.section), pathOf(c.section)}})
	values := map[string]string{"Name": v.httpRequest.URL.Query().Get("name")}
	if sqs.IsFIFO(values["Name"]) {
		values["Type"] = "fifo"
	}
	f.loadCreation(v, append([]fieldGroup{details}, groups...), values)
	return f
}

// check validates a submitted form and returns the name and type. The API accepts the name of an existing queue or
// topic, so check rejects it, except after a double click.
func (c creation) check(v *request, f *resourceForm) (name string, fifo bool, err error) {
	name, fifo = f.value("Name"), f.value("Type") == "fifo"
	var existing struct {
		CreatedMS int64 `json:"created_ms"`
	}
	switch route := pathOf(c.section, f.Account, name); {
	case fifo && !sqs.IsFIFO(name):
		err = f.reject("Name", "the name of a FIFO %s must end in .fifo", c.noun)
	case !fifo && sqs.IsFIFO(name):
		err = f.reject("Type", "a name that ends in .fifo requires the type FIFO")
	case v.may(http.MethodGet, route) == nil && v.get(route, &existing) == nil && !f.openedBefore(existing.CreatedMS):
		err = f.blame("Name", refusef(http.StatusConflict, "a %s named %s already exists", c.noun, name))
	}
	return name, fifo, err
}

// groupsFor leaves out the groups that do not apply, and offers to remove a KMS key if there is one.
func groupsFor(groups []fieldGroup, fifo bool, attributes map[string]string) []fieldGroup {
	groups = slices.DeleteFunc(slices.Clone(groups), func(g fieldGroup) bool { return g.FIFO && !fifo })
	if attributes["KmsMasterKeyId"] != "" {
		groups = append(groups, fieldGroup{Legend: "Encryption", Fields: []field{
			{Name: "KmsMasterKeyId", Label: "KMS key", Help: "Holdfast does not use KMS. Clear this field to remove the key."},
		}})
	}
	return groups
}
