package cli

import (
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sns"
)

func TestMailStories(t *testing.T) {
	t.Parallel()
	relay := newMailRelay(t)
	by := func(protocol string, tell func(*story, *reader)) func(*story) {
		return func(s *story) { tell(s, s.newReader(relay, protocol, "reader")) }
	}
	tellStories(t, serveStories(t, "--smtp", relay.url), map[string]func(*story){
		"story 32 a scanner of text":      by("email", storyScanner),
		"story 32 a scanner of JSON":      by("email-json", storyScanner),
		"story 33 a guarded mailing list": by("email", storyGuardedList),
		"story 33 an open mailing list":   by("email", storyOpenList),
		"story 39 accents and long lines": by("email", storyLongLines),
		"story 40 a lost confirmation":    by("email", storyLostConfirmation),
		"story 41 never confirmed":        by("email", storyNeverConfirmed),
		"story 42 the relay refuses":      by("email", storyRelayRefuses),
	})
}

// reader is an email recipient who has been subscribed and has received the confirmation email.
type reader struct {
	story        *story
	relay        *mailRelay
	address, arn string
	confirmLink  string
}

func (s *story) newReader(relay *mailRelay, protocol, name string) *reader {
	s.Helper()
	r := &reader{story: s, relay: relay, address: name + "." + s.name + "@example.com"}
	r.arn = s.subscribe(protocol, r.address)
	r.confirmLink = r.scan()
	s.settle()
	return r
}

// read waits for the next mail.
func (r *reader) read() (subject, text string) {
	r.story.Helper()
	m := next(r.story, r.relay.box(r.address))
	subject, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	r.story.must(err)
	body, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, m.Body))
	r.story.must(err)
	return subject, string(body)
}

// scan opens every link in the next email, as a security scanner does, and returns the link whose page has a button.
func (r *reader) scan() (withButton string) {
	s := r.story
	s.Helper()
	_, text := r.read()
	for _, link := range regexp.MustCompile(regexp.QuoteMeta(s.broker.API)+`/[^\s"]+`).FindAllString(text, -1) {
		if strings.Contains(get(s.T, http.DefaultClient, link, http.StatusOK), "<button>") {
			withButton = link
		}
	}
	if withButton == "" {
		s.Fatalf("no link leads to a button:\n%s", text)
	}
	return withButton
}

// press submits the button on the page at link, and checks the response status.
func (s *story) press(link string, status int) {
	s.Helper()
	response, err := http.PostForm(link, nil)
	s.must(err)
	s.must(response.Body.Close())
	s.equal("status", response.StatusCode, status)
}

func storyScanner(s *story, r *reader) {
	s.equal("pending after the scan", s.subscription(r.arn).Pending, true)
	s.press(r.confirmLink, http.StatusOK)
	s.publish("m")
	link := r.scan()
	s.equal("subscription after the scan", s.subscription(r.arn).ARN, r.arn)
	s.press(link, http.StatusOK)
	r.scan() // scanning the next email must not resubscribe the reader
	s.equal("subscription after the button", s.subscription(r.arn).ARN, "")
}

func storyGuardedList(s *story, r *reader) {
	_, token, _ := strings.Cut(r.confirmLink, "Token=")
	_, err := s.sns.ConfirmSubscription(s.Context(), &sns.ConfirmSubscriptionInput{
		TopicArn: &s.topic, Token: &token, AuthenticateOnUnsubscribe: new("true"),
	})
	s.must(err)
	s.publish("m")
	s.press(r.scan(), http.StatusForbidden)
	s.equal("subscription", s.subscription(r.arn).ARN, r.arn)
}

func storyOpenList(s *story, r *reader) {
	s.press(r.confirmLink, http.StatusOK)
	s.publish("m")
	s.press(r.scan(), http.StatusOK)
	s.publish("missed")
	s.press(r.scan(), http.StatusOK)
	s.publish("back again")
	_, text := r.read()
	s.contains(text, "back again", r.arn)
}

func storyLongLines(s *story, r *reader) {
	s.press(r.confirmLink, http.StatusOK)
	in := &sns.PublishInput{Subject: new("Grüße 🎉"), Message: new(strings.Repeat("é", 5000) + "\n.\nend")}
	s.publishInput(in)
	subject, text := r.read()
	s.equal("subject", subject, *in.Subject)
	s.contains(text, *in.Message)
}

func storyLostConfirmation(s *story, r *reader) {
	s.equal("ARN", s.subscribe("email", r.address), r.arn)
	s.run(0, "retry", "--subscription", r.arn) // skips the one-minute wait between confirmation emails
	second := r.scan()
	s.press(r.confirmLink, http.StatusOK)
	s.equal("pending after the old link", s.subscription(r.arn).Pending, false)
	s.press(second, http.StatusOK)
}

// Terraform reads the attributes, recognizes the Unsubscribe error by its text and ignores it, and deletes the topic.
func storyNeverConfirmed(s *story, r *reader) {
	out, err := s.sns.GetSubscriptionAttributes(s.Context(), &sns.GetSubscriptionAttributesInput{SubscriptionArn: &r.arn})
	s.must(err)
	s.equal("pending", out.Attributes["PendingConfirmation"], "true")
	_, err = s.sns.Unsubscribe(s.Context(), &sns.UnsubscribeInput{SubscriptionArn: &r.arn})
	s.contains(fmt.Sprint(err), "Cannot unsubscribe a subscription that is pending confirmation")
	_, err = s.sns.DeleteTopic(s.Context(), &sns.DeleteTopicInput{TopicArn: &s.topic})
	s.must(err)
	s.press(r.confirmLink, http.StatusBadRequest)
}

func storyRelayRefuses(s *story, late *reader) {
	unknown := s.newReader(late.relay, "email", "unknown")
	s.press(late.confirmLink, http.StatusOK)
	s.press(unknown.confirmLink, http.StatusOK)
	late.relay.refusals.Store(late.address, "421 shutting down")
	late.relay.refusals.Store(unknown.address, "550 no such user")
	s.publish("at last")
	s.await("one job that waits by the schedule for mail", func() bool {
		jobs := s.jobs()
		return len(jobs) == 1 && jobs[0].LastStatus == 421 && jobs[0].NextAttemptMS >= jobs[0].CreatedMS+10_000
	})
	late.relay.refusals.Delete(late.address)
	s.run(0, "retry", "--subscription", late.arn)
	_, text := late.read()
	s.contains(text, "at last")
	s.equal("dead letters", s.deadLetters(), 1)
	s.contains(s.subscription(unknown.arn).LastFailure.Detail, "no such user")
}
