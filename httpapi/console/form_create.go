package console

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/arns"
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

// button returns the button that opens the creation form, preserving the current list's account filter.
func (c creation) button(v *request) action {
	query := v.viewQuery("account")
	denied := v.mayCall(c.action, cmp.Or(query["account"], v.session.Caller.Account), "")
	return action{Label: "Create " + c.noun, Path: pathOf(c.section, "create") + query.With(), Primary: true, Denied: denied}
}

// accountFields returns the field for the owner of a new resource. Only the operator has a choice.
func (v *request) accountFields() []field {
	if !v.session.Caller.Operator {
		return nil
	}
	return []field{{Name: "Account", Label: "Account", Parameter: true, Required: true, Help: "The 12-digit ID of the owner."}}
}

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
	details.Fields = append(details.Fields, v.accountFields()...)
	button := c.button(v)
	f := &resourceForm{
		Title: button.Label, Submit: button.Label, Cancel: pathOf(c.section), Denied: button.Denied,
		Groups: append([]fieldGroup{details}, groups...), Hidden: map[string]string{"opened": strconv.FormatInt(v.session.NowMS, 10)},
		frame: view{Title: button.Label, Section: c.section, Crumbs: []crumb{{strings.ToUpper(c.section[:1]) + c.section[1:], pathOf(c.section)}}},
	}
	f.load(v, map[string]string{"Account": cmp.Or(v.httpRequest.URL.Query().Get("account"), v.session.Caller.Account)})
	f.Account = cmp.Or(f.value("Account"), v.session.Caller.Account)
	return f
}

// check validates a submitted form and returns the name and type. The API accepts the name of an existing queue or
// topic, so check rejects it, unless the resource was created after the form was opened, which indicates a double
// click.
func (c creation) check(v *request, f *resourceForm) (name string, fifo bool, err error) {
	name, fifo = f.value("Name"), f.value("Type") == "fifo"
	switch {
	case !arns.IsAccountID(f.Account):
		return "", false, f.reject("Account", "the account ID must have 12 digits")
	case fifo && !sqs.IsFIFO(name):
		return "", false, f.reject("Name", "the name of a FIFO %s must end in .fifo", c.noun)
	case !fifo && sqs.IsFIFO(name):
		return "", false, f.reject("Type", "a name that ends in .fifo requires the type FIFO")
	}
	var existing struct {
		CreatedMS int64 `json:"created_ms"`
	}
	opened, _ := strconv.ParseInt(f.Hidden["opened"], 10, 64) // 0 if invalid, which skips the existence check below
	route := pathOf(c.section, f.Account, name)
	if v.may(http.MethodGet, route) == nil && v.get(route, &existing) == nil && existing.CreatedMS <= opened {
		return "", false, f.blame("Name", refusef(http.StatusConflict, "a %s named %s already exists", c.noun, name))
	}
	return name, fifo, nil
}
