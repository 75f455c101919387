package snsapi

import (
	"bytes"
	_ "embed"
	"html/template"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/sns"
)

//go:embed page.html
var pageSource string

var pageTemplate = template.Must(template.New("page").Parse(pageSource))

// webPage is the content of the HTML page shown when a person opens a link in a message.
type webPage struct {
	Title  string
	Text   string
	Topic  string // topic name, which completes the sentence in Text
	Button string // label of a button that POSTs to the page's own URL
	Detail string
}

// link is an action that a person can take in a browser.
type link struct {
	action    string
	mailPath  string // URL path of the link in an email
	parameter string // request parameter whose ARN names the topic
	ask, done webPage
}

var links = []link{
	{
		action: "ConfirmSubscription", mailPath: sns.ConfirmPage, parameter: "TopicArn",
		ask: webPage{
			Title: "Confirm your subscription", Text: "Confirm that you want to receive messages from the topic", Button: "Confirm",
			Detail: "If you did not request this subscription, close this page.",
		},
		done: webPage{Title: "Subscription confirmed", Text: "You are subscribed to the topic"},
	},
	{
		action: "Unsubscribe", mailPath: sns.UnsubscribePage, parameter: "SubscriptionArn",
		ask: webPage{
			Title: "Unsubscribe?", Text: "You will stop receiving messages from the topic", Button: "Unsubscribe",
			Detail: "If you receive them through a mailing list, this unsubscribes the whole list.",
		},
		done: webPage{Title: "Unsubscribed", Text: "You will no longer receive messages from the topic"},
	},
}

// linkOf returns the link that the request opens, or nil. That is either a SubscribeURL or UnsubscribeURL opened in a
// browser, or an email link, which has no Action. Paths match by suffix, as the public URL may add a prefix.
func linkOf(r *request) *link {
	if r.In == nil {
		return nil
	}
	action, inEnvelope := r.In.Bytes("Action")
	for i := range links {
		if inEnvelope && string(action) == links[i].action && r.HTTP.IsGet() && awsapi.AcceptsHTML(&r.HTTP.Request.Header) ||
			!inEnvelope && strings.HasSuffix(string(r.HTTP.Path()), links[i].mailPath) && !sqsapi.AtQueueURL(r) {
			return &links[i]
		}
	}
	return nil
}

// linkActs reports whether to perform the link's action. An email link acts only when its button is POSTed, because
// mail scanners open every link. A link in an SNS envelope acts immediately, as in AWS.
func linkActs(r *request) bool {
	_, inEnvelope := r.In.Text("Action")
	return inEnvelope || r.HTTP.IsPost()
}

// orPage wraps an action's handler so that a request from a link gets an HTML page instead of XML.
func orPage(run func(*request) error) func(*request) error {
	return func(r *request) error {
		link := linkOf(r)
		if link == nil {
			return run(r)
		}
		arn, err := arnParameter(r, link.parameter)
		if err != nil {
			return err
		}
		shown := link.done
		if !linkActs(r) {
			shown = link.ask
			r.OmitFromAudit()
		} else if err := run(r); err != nil {
			return err
		}
		shown.Topic = strings.Split(arn, ":")[arnElements-1]
		r.ReplaceResponse(appendPage(r, nil, shown))
		return nil
	}
}

// refusalPage returns a page that explains an error and what to do about it.
func refusalPage(e awsapi.Error) webPage {
	p := webPage{Detail: e.Message}
	switch {
	case e.Code == string(sns.AuthorizationError):
		p.Title, p.Text = "Nothing was changed", "This subscription cannot be changed through a link. Contact the owner of the topic."
	case e.Code == string(sns.Throttling), e.Status >= fasthttp.StatusInternalServerError:
		p.Title, p.Text = "Please try again", "The service is temporarily unavailable. Reload this page in a moment."
	default:
		p.Title, p.Text = "This link does not work", "The link is incomplete or has expired. The owner of the topic can send you a new one."
	}
	return p
}

// appendPage renders a page and sets its headers, which keep any token in the URL from caches and other sites.
func appendPage(r *request, buf []byte, p webPage) []byte {
	body := bytes.NewBuffer(buf)
	if err := pageTemplate.Execute(body, p); err != nil {
		panic("snsapi: render page: " + err.Error()) // rendering strings into a buffer cannot fail
	}
	response := &r.HTTP.Response
	response.Header.SetContentType("text/html; charset=utf-8")
	response.Header.Set("Cache-Control", "no-store")
	response.Header.Set("Referrer-Policy", "no-referrer")
	response.Header.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
	return body.Bytes()
}
