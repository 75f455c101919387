package console

import (
	"strings"

	"holdfast.internal/sns"
)

// savedTitles maps each outcome of a resourceForm to the title of its confirmation page.
var savedTitles = map[string]string{
	"queue-created": "Queue created", "queue-updated": "Queue updated", "topic-created": "Topic created", "topic-updated": "Topic updated",
	"subscription-created": "Subscription created", "subscription-pending": "Subscription created", "subscription-updated": "Subscription updated",
	"unchanged": "No changes",
}

func savedPath(resource, kind string) string { return resource + "/saved?what=" + kind }

// savedPage confirms that a form was saved. It reads no state, because the serving node may not have applied the change
// yet. Like outcomePage, it displays no free text from its URL, which anyone can craft.
func savedPage(v *request) error {
	account, name, kind := v.httpRequest.PathValue("account"), v.httpRequest.PathValue("name"), v.httpRequest.FormValue("what")
	title := savedTitles[kind]
	if title == "" || !isDigits(account) || sns.ValidateTopicName(name, sns.IsFIFO(name)) != nil { // every queue name is a valid topic name
		return errNoPage
	}
	noun, section, heading := "queue", "queues", "Queues"
	if strings.HasPrefix(v.path(), "/topics/") {
		noun, section, heading = "topic", "topics", "Topics"
	}
	path := pathOf(section, account, name)
	return v.render(view{
		Template: "saved.html", Title: title + " · " + name, Section: section, Crumbs: []crumb{{heading, pathOf(section)}, {name, path}},
		Data: struct{ Title, Kind, Noun, Name, Path string }{title, kind, noun, name, path},
	})
}
