package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sns"
)

// Each story reproduces a problem that users of other brokers have had. jepsen/conformance/README.md lists where each
// story is tested.
func TestWebhookStories(t *testing.T) {
	t.Parallel()
	tellStories(t, serveStories(t), map[string]func(*story){
		"story 1 the token decides":            storyTokenDecides,
		"story 2 confirmed inside the handler": storyConfirmedInHandler,
		"story 3 one confirms and one fails":   storyOneConfirms,
		"story 4 the server comes late":        storyLateServer,
		"story 5 subscribed again and again":   storySubscribedAgain,
		"story 7 credentials":                  storyCredentials,
		"story 8 no challenge":                 storyNoChallenge,
		"story 9 content types":                storyContentTypes,
		"story 10 path and query":              storyPathAndQuery,
		"story 14 filtered":                    storyFiltered,
		"story 18 fails on purpose":            storyFailsOnPurpose,
		"story 21 a guard answers 403":         storyForbidden,
		"story 27 one endpoint is gone":        storyEndpointGone,
		"story 29 no dead-letter queue":        storyMissingDeadLetterQueue,
		"story 30 the dead letter":             storyDeadLetter,
	})
}

func TestContainerStories(t *testing.T) {
	t.Parallel()
	const public = "https://broker.example.com/aws"
	tellStories(t, serveStories(t, "--public-url", public), map[string]func(*story){
		"story 6 a link that cannot be followed": func(s *story) {
			h := newWebhook(s.T)
			arn := s.subscribe("http", h.URL)
			link := next(s, h.posts).envelope.SubscribeURL
			s.settle()
			token := s.subscription(arn).Token
			s.equal("link", link, public+"/?Action=ConfirmSubscription&TopicArn="+s.topic+"&Token="+token)
			s.contains(s.run(0, "subscriptions", s.name), "link has not been opened", "token: "+token)
			s.equal("confirmed", s.confirm(token), arn)
			s.equal("token afterwards", s.subscription(arn).Token, "")
		},
		"mail without a relay": func(s *story) {
			s.subscribe("email", "me@example.com")
			s.contains(s.run(0, "subscriptions", s.name), "pending confirmation: no SMTP relay is configured: set smtp, and the next attempt")
		},
	})
}

func storyTokenDecides(s *story) {
	others := newWebhook(s.T)
	first, second := s.subscribe("http", others.URL+"/1"), s.subscribe("http", others.URL+"/2")
	last, _ := s.confirmedWebhook()
	s.publish("m")
	s.settle()
	s.equal("notifications of the last", last.notifications(), 1)
	s.equal("notifications of the others", others.notifications(), 0)
	s.equal("the others are pending", s.subscription(first).Pending && s.subscription(second).Pending, true)
}

func storyConfirmedInHandler(s *story) {
	h, confirmed := newWebhook(s.T), make(chan struct{})
	h.handle(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-confirmed:
		case <-s.Context().Done():
		}
		w.WriteHeader(http.StatusInternalServerError)
	})
	arn := s.subscribe("http", h.URL)
	s.equal("confirmed", s.confirm(next(s, h.posts).envelope.Token), arn)
	h.respond(http.StatusOK, "")
	close(confirmed)
	s.settle()
	s.publish("m")
	s.settle()
	s.equal("notifications", h.notifications(), 1)
}

func storyOneConfirms(s *story) {
	bad := newWebhook(s.T)
	bad.respond(http.StatusInternalServerError, "")
	s.subscribe("http", bad.URL, "DeliveryPolicy", retries(1, 1))
	good, _ := s.confirmedWebhook()
	s.publish("one")
	s.publish("two")
	s.equal("dead letters", s.deadLetters(), 0)
	s.equal("notifications of the good one", good.notifications(), 2)
	s.equal("notifications of the bad one", bad.notifications(), 0)
}

// retries returns a DeliveryPolicy with n retries at a fixed delay.
func retries(n, seconds int) string {
	return fmt.Sprintf(`{"healthyRetryPolicy":{"numRetries":%d,"minDelayTarget":%d,"maxDelayTarget":%[2]d}}`, n, seconds)
}

func storyLateServer(s *story) {
	h := newWebhook(s.T)
	h.handle(func(w http.ResponseWriter, r *http.Request) {
		h.respond(http.StatusOK, "")
		breakOff(w, r)
	})
	arn := s.subscribe("http", h.URL)
	s.settle()
	s.equal("attempts", len(h.posts), 2)
	next(s, h.posts)
	s.equal("confirmed", s.confirm(next(s, h.posts).envelope.Token), arn)
}

func storySubscribedAgain(s *story) {
	h := newWebhook(s.T)
	arn := s.subscribe("http", h.URL)
	token := next(s, h.posts).envelope.Token
	s.settle()
	for range 20 {
		s.equal("ARN", s.subscribe("http", h.URL), arn)
	}
	s.equal("further confirmations, waiting or sent", len(s.jobs())+len(h.posts), 1)
	s.equal("confirmed by the first token", s.confirm(token), arn)
	s.publish("m")
	s.settle()
	s.equal("notifications", h.notifications(), 1)
}

func withUser(url, user string) string { return strings.Replace(url, "://", "://"+user+"@", 1) }

func storyCredentials(s *story) {
	h := newWebhook(s.T)
	h.handle(func(w http.ResponseWriter, r *http.Request) {
		if _, _, ok := r.BasicAuth(); !ok {
			w.Header().Set("WWW-Authenticate", `Basic realm="hook"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	arn := s.subscribe("http", withUser(h.URL, "user:sesame"), "DeliveryPolicy", retries(0, 1))
	first, second := next(s, h.posts), next(s, h.posts)
	user, password, _ := second.BasicAuth()
	s.equal("credentials of the first POST", first.Header.Get("Authorization"), "")
	s.equal("credentials of the second", user+":"+password, "user:sesame")
	s.equal("body of the second", second.body, first.body)
	s.confirm(second.envelope.Token)

	h.handle(breakOff) // provokes an HTTP client error, which tends to quote the URL
	s.publish("fails")
	s.settle()
	s.run(0, "pause", arn)
	s.publish("waits")
	for _, shown := range []string{
		snsCall(s.T, s.broker, "ListSubscriptionsByTopic", "TopicArn", s.topic),
		snsCall(s.T, s.broker, "GetSubscriptionAttributes", "SubscriptionArn", arn),
		s.run(0, "subscriptions", s.name), s.run(0, "jobs", arn),
	} {
		s.contains(shown, withUser(h.URL, "user:****"))
		s.equal("a password in "+shown, strings.Contains(shown, "sesame"), false)
	}
	s.equal("credentials in the log", strings.Contains(s.logged(`"cause":"connection"`), "user:"), false)
}

func storyNoChallenge(s *story) {
	h := newWebhook(s.T)
	h.respond(http.StatusUnauthorized, "")
	s.subscribe("http", withUser(h.URL, "user:sesame"))
	s.settle()
	s.equal("attempts", len(h.posts), 1)
	s.contains(s.run(0, "subscriptions", s.name), "could not be delivered", "401", "the challenge is missing")
	s.logged(`"status":401`)
}

func storyContentTypes(s *story) {
	plain, _ := s.confirmedWebhook()
	typed, _ := s.confirmedWebhook("DeliveryPolicy", `{"requestPolicy":{"headerContentType":"application/json"}}`)
	s.publish("{}")
	s.equal("without a policy", next(s, plain.posts).Header.Get("Content-Type"), "text/plain; charset=UTF-8")
	s.equal("with one", next(s, typed.posts).Header.Get("Content-Type"), "application/json")
}

func storyPathAndQuery(s *story) {
	h := newWebhook(s.T)
	s.subscribe("http", h.URL+"/ho%2Fok?token=a%20b&x=1#part")
	s.equal("target", next(s, h.posts).RequestURI, "/ho%2Fok?token=a%20b&x=1")
	s.contains(snsCall(s.T, s.broker, "ListSubscriptionsByTopic", "TopicArn", s.topic), "/ho%2Fok?token=a%20b&amp;x=1#part<")
}

func storyFiltered(s *story) {
	h, _ := s.confirmedWebhook("FilterPolicyScope", "MessageBody", "FilterPolicy", `{"kind":["wanted"]}`)
	s.publish(`{"kind":"other"}`)
	id := s.publish(`{"kind":"wanted"}`)
	s.settle()
	s.equal("requests", len(h.posts), 1)
	s.equal("message", next(s, h.posts).envelope.MessageID, id)
	s.equal("attempts, with the confirmation", s.metric("attempts_total"), "2")
}

func storyFailsOnPurpose(s *story) {
	h, _ := s.confirmedWebhook()
	h.handle(func(w http.ResponseWriter, _ *http.Request) {
		h.respond(http.StatusOK, "")
		w.WriteHeader(http.StatusInternalServerError)
	})
	s.publish("m")
	s.equal("dead letters", s.deadLetters(), 0)
	s.equal("attempts", h.notifications(), 2)
	s.equal("failed attempts", s.metric("failed_attempts_total"), "1")
	s.equal("delivered", s.metric("number_of_notifications_delivered_total"), "1")
}

func storyForbidden(s *story) {
	h, _ := s.confirmedWebhook()
	h.respond(http.StatusForbidden, "CSRF token missing")
	s.publish("m")
	s.equal("dead letters", s.deadLetters(), 1)
	s.equal("attempts", h.notifications(), 1)
	s.equal("the response in the log", strings.Contains(s.logged(`"status":403`), "CSRF"), false)
	s.contains(s.run(0, "subscriptions", s.name), "CSRF token missing")
}

func storyEndpointGone(s *story) {
	gone, arn := s.confirmedWebhook("DeliveryPolicy", retries(1, 1))
	healthy, _ := s.confirmedWebhook()
	gone.handle(breakOff)
	for range 2 {
		s.publish("m")
		s.equal("dead letters", s.deadLetters(), 1)
		s.equal("notifications of the healthy one", healthy.notifications(), 1)
	}
	out, err := s.sns.GetSubscriptionAttributes(s.Context(), &sns.GetSubscriptionAttributesInput{SubscriptionArn: &arn})
	s.must(err)
	s.equal("pending", out.Attributes["PendingConfirmation"], "false")
	s.contains(strings.Join(strings.Fields(s.run(0, "list", "--prefix", s.name)), " "), s.name+" 2 0 2 2 0 2 2")
}

func storyMissingDeadLetterQueue(s *story) {
	h, _ := s.confirmedWebhook("RedrivePolicy", redrivePolicy("missing"))
	h.respond(http.StatusNotFound, "")
	for range 4 {
		s.publish("m")
	}
	s.settle()
	s.equal("attempts", h.notifications(), 4)
	s.equal("lost", s.metric("number_of_notifications_failed_to_redrive_to_dlq_total"), "4")
	s.equal("warnings", strings.Count(s.logged("messages for a subscription were lost"), "messages for a subscription were lost"), 1)
}

func storyDeadLetter(s *story) {
	h, _ := s.confirmedWebhook()
	h.respond(http.StatusGone, "")
	s.publishInput(&sns.PublishInput{
		Message: new(`{"default":"d","http":"for the hook","sqs":"for queues"}`), MessageStructure: new("json"), Subject: new("s"),
	})
	s.settle()
	sent, letters := next(s, h.posts), receive(s.T, s.broker, s.name, 10)
	if len(letters) != 1 {
		s.Fatalf("got %d dead letters, want 1", len(letters))
	}
	s.equal("message", sent.envelope.Message, "for the hook")
	s.equal("dead letter", *letters[0].Body, sent.body)
	s.equal("its attributes", len(letters[0].MessageAttributes), 0)
}
