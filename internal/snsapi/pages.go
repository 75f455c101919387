package httpapi

import (
	"bytes"
	_ "embed"
	"html/template"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/sns"
)

//go:embed sns_page.html
var pageSource string

var pageTemplate = template.Must(template.New("page").Parse(pageSource))

// webPage is what a person sees who opens a link in a message.
type webPage struct {
	Title  string
	Text   string
	Topic  string // ends the sentence of Text
	Button string // posts to the URL of the page
	Detail string
}

// link is an action that a person can take in a browser.
type link struct {
	action    string
	mailPath  string // where the link in a mail leads
	parameter string // the ARN that names the topic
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

// mailLink returns the link in a mail that a request without an Action came by, or
// nil. The public URL may have a path of its own in front.
func (r *request) mailLink() *link {
	for i := range links {
		if r.path.Account == "" && strings.HasSuffix(string(r.http.Path()), links[i].mailPath) {
			return &links[i]
		}
	}
	return nil
}

// browserAccept is how the Accept header of a browser's navigation begins (Fetch
// standard). Java's HTTP client asks for text/html, too, and expects XML.
var browserAccept = []byte("text/html,application/xhtml+xml")

// browsedLink returns the link whose SubscribeURL or UnsubscribeURL was opened in a
// browser, or nil.
func (r *request) browsedLink(action string) *link {
	for i := range links {
		if links[i].action == action && r.http.IsGet() && bytes.HasPrefix(r.http.Request.Header.Peek("Accept"), browserAccept) {
			return &links[i]
		}
	}
	return nil
}

// linkActs reports whether the action is taken. A link in a mail acts only by the POST of its
// button, since scanners open every link; one in an envelope acts at once, as at AWS.
func (r *request) linkActs() bool {
	_, inEnvelope := r.in.Text("Action")
	return inEnvelope || r.http.IsPost()
}

// serveLink answers with a page.
func (r *request) serveLink() error {
	arn, err := r.arnParameter(r.link.parameter)
	if err != nil {
		return err
	}
	shown := r.link.ask
	if r.linkActs() {
		if err := r.action.run(r); err != nil {
			return err
		}
		shown = r.link.done
	}
	shown.Topic = strings.Split(arn, ":")[arnElements-1]
	r.showPage(fasthttp.StatusOK, shown)
	return nil
}

// refusalPage tells a person what to do about a refusal.
func refusalPage(answer *snsWireError) webPage {
	p := webPage{Detail: bounded(answer.Message)}
	switch {
	case answer.Code == sns.AuthorizationError:
		p.Title, p.Text = "Nothing was changed", "This subscription cannot be changed through a link. Contact the owner of the topic."
	case answer.Code == sns.Throttling, snsStatus(answer.Code) >= fasthttp.StatusInternalServerError:
		p.Title, p.Text = "Please try again", "The service is temporarily unavailable. Reload this page in a moment."
	default:
		p.Title, p.Text = "This link does not work", "The link is incomplete or has expired. The owner of the topic can send you a new one."
	}
	return p
}

// showPage makes a page the response. Its URL may hold a token, which neither a
// cache nor another site gets to see.
func (r *request) showPage(status int, p webPage) {
	body := bytes.NewBuffer(r.dropResponse())
	if err := pageTemplate.Execute(body, p); err != nil {
		panic("httpapi: render page: " + err.Error()) // strings into a buffer
	}
	response := &r.http.Response
	setBody(response, body.Bytes())
	response.SetStatusCode(status)
	response.Header.SetContentType("text/html; charset=utf-8")
	response.Header.Set("Cache-Control", "no-store")
	response.Header.Set("Referrer-Policy", "no-referrer")
	response.Header.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
}
