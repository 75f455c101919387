package console

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
)

// publishView is the template data for publish.html, which publishes a message or does a dry run.
type publishView struct {
	shownTopic
	DryRun  bool
	Form    url.Values // the submitted form values
	Key     string
	Problem error
	Matches *admin.Matches
}

func publishPage(v *request) error {
	topic, err := v.topic()
	if err != nil {
		return err
	}
	return v.renderPublish(publishView{shownTopic: topic})
}

// dryRunPage shows which subscriptions a message would match. It responds to the POST with a page instead of a
// redirect, because the message does not belong in a URL.
func dryRunPage(v *request) error {
	topic, err := v.topic()
	if err != nil {
		return err
	}
	p := publishView{shownTopic: topic, DryRun: true}
	if v.httpRequest.Method == http.MethodPost {
		var message admin.Publication
		if message, p.Problem = publicationOf(v.httpRequest.PostForm); p.Problem == nil {
			p.Problem = v.ask(topic.Path+"/match"+topic.Query.With(), message, &p.Matches)
		}
	}
	return v.renderPublish(p)
}

func publishOne(v *request) error {
	topic, err := v.topic()
	if err != nil {
		return err
	}
	var done admin.Published
	message, err := publicationOf(v.httpRequest.PostForm)
	if err == nil {
		_, err = v.call(http.MethodPost, topic.Path+"/messages?key="+formKey(v.httpRequest.PostForm), message, &done)
	}
	if err != nil {
		return v.renderPublish(publishView{shownTopic: topic, Problem: err})
	}
	return v.redirect(topic.Path + viewQuery{"published": done.MessageID}.With("index", done.Index))
}

// renderPublish renders the publish form, keeping the user's input and showing any error above it.
func (v *request) renderPublish(p publishView) error {
	status, title := statusOf(p.Problem), "Publish message"
	if p.DryRun {
		title = "Dry run"
	}
	p.Form, p.Key = v.httpRequest.PostForm, v.keptKey()
	page := p.subview("publish.html", title, p)
	page.Status = status
	return v.render(page)
}

// published parses the result that publishOne put in the URL. It accepts no free text, as anyone can craft a link.
func (v *request) published() *admin.Published {
	id := v.httpRequest.FormValue("published")
	index, err := strconv.ParseUint(v.httpRequest.FormValue("index"), 10, 64)
	if _, isID := admin.ParseMessageID(id); !isID || err != nil {
		return nil
	}
	return &admin.Published{MessageID: id, Index: index}
}

func publicationOf(form url.Values) (admin.Publication, error) {
	attributes, err := typedAttributes(form.Get("attributes"))
	return admin.Publication{
		Message: typedText(form.Get("message")), Attributes: attributes, Structure: form.Get("structure"), Subject: strings.TrimSpace(form.Get("subject")),
		GroupID: strings.TrimSpace(form.Get("group")), DeduplicationID: strings.TrimSpace(form.Get("deduplication")),
	}, err
}
