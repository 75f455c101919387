package console

import (
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
)

type sendForm struct {
	confirmation
	FIFO  bool
	Typed url.Values
}

func sendPage(v *request) error { return v.showSend(nil) }

func (v *request) showSend(problem error) error {
	c, err := v.prepare(http.MethodPost, v.queueRef().Path("messages"))
	if err != nil && outcomeUnknown(problem) {
		return problem
	} else if err != nil {
		return err
	}
	c.Problem, c.Key = problem, v.keptKey()
	return v.renderWrite("send.html", "Send message", sendForm{c, sqs.IsFIFO(c.Queue.Name), v.httpRequest.PostForm}, problem)
}

func submitSend(v *request) error {
	form := v.httpRequest.PostForm
	attributes, err := typedAttributes(form.Get("attributes"))
	if err != nil {
		return v.showSend(err)
	}
	var sent admin.Sent
	index, err := v.write(http.MethodPost, v.queueRef().Path("messages"), admin.Send{
		Body: typedText(form.Get("body")), Attributes: attributes,
		GroupID: strings.TrimSpace(form.Get("group")), DeduplicationID: strings.TrimSpace(form.Get("deduplication")),
	}, &sent)
	switch status := statusOf(err); {
	case status == http.StatusBadRequest, status == http.StatusRequestEntityTooLarge, status >= http.StatusInternalServerError:
		return v.showSend(err)
	case err != nil:
		return err
	case sent.Duplicate:
		return v.redirectToOutcome(outcome{Kind: "duplicate", Index: index, MessageID: sent.MessageID})
	}
	return v.redirectToOutcome(outcome{Kind: "sent", Index: index, MessageID: sent.MessageID})
}

// typedText returns the text of a textarea as typed, undoing the browser's conversion of line feeds to CRLF.
func typedText(field string) string { return strings.ReplaceAll(field, "\r\n", "\n") }

// typedAttributes parses one message attribute per line, as NAME=VALUE (of type String) or NAME:TYPE=VALUE.
func typedAttributes(field string) ([]admin.MessageAttribute, error) {
	attributes, err := admin.ParseAttributes(strings.Split(field, "\n"))
	if err != nil {
		return nil, refusef(http.StatusBadRequest, "%v", err)
	}
	return attributes, nil
}
