package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/httpapi/admin"
)

// story is a delivery test that has its own topic on a shared broker.
type story struct {
	*testing.T
	broker *served
	sns    *sns.Client
	name   string // name of both the topic and its dead-letter queue
	topic  string // topic ARN
}

// tellStories runs all stories concurrently. They mostly wait, and t.Parallel would limit them to the number of CPUs.
func tellStories(t *testing.T, broker *served, stories map[string]func(*story)) {
	client := sns.New(sns.Options{
		Region: "us-east-1", BaseEndpoint: &broker.API, Credentials: credentials.NewStaticCredentialsProvider("any", "any", ""),
		RetryMaxAttempts: 1,
	})
	var running sync.WaitGroup
	for title, tell := range stories {
		running.Go(func() {
			t.Run(title, func(t *testing.T) {
				s := &story{T: t, broker: broker, sns: client, name: path.Base(t.Name())}
				s.topic = createTopic(t, client, s.name, map[string]string{
					"DeliveryPolicy": `{"http":{"defaultHealthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":1,"numRetries":100}}}`,
				})
				createQueue(t, broker, s.name, map[string]string{"VisibilityTimeout": "600"})
				defer func() { // delete the topic before its endpoints release their ports
					_, err := client.DeleteTopic(t.Context(), &sns.DeleteTopicInput{TopicArn: &s.topic})
					s.must(err)
				}()
				tell(s)
			})
		})
	}
	running.Wait()
}

// serveStories starts a broker with timeouts long enough for a busy machine.
func serveStories(t *testing.T, args ...string) *served {
	t.Helper()
	return serve(t, t.TempDir(), append(args, "--request-timeout", "1m", "--sns-http-timeout", "1m")...)
}

func (s *story) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *story) equal(what string, got, want any) {
	s.Helper()
	if got != want {
		s.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (s *story) contains(text string, parts ...string) {
	s.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.Errorf("got no %q in\n%s", part, text)
		}
	}
}

func (s *story) await(what string, holds func() bool) {
	s.Helper()
	for deadline := time.Now().Add(timeout); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatalf("waited %v for %s", timeout, what)
		}
	}
}

// next waits for the next delivery to an endpoint, and returns it.
func next[T any](s *story, arrivals <-chan T) (arrival T) {
	s.Helper()
	select {
	case arrival = <-arrivals:
	case <-time.After(timeout):
		s.Fatalf("the endpoint got nothing in %v", timeout)
	}
	return arrival
}

func redrivePolicy(queue string) string {
	return fmt.Sprintf(`{"deadLetterTargetArn":%q}`, testQueueARN(queue))
}

// trySubscribe subscribes endpoint with the story's dead-letter queue. The attributes are alternating names and values.
func (s *story) trySubscribe(protocol, endpoint string, attributes ...string) (arn string, err error) {
	in := &sns.SubscribeInput{
		TopicArn: &s.topic, Protocol: &protocol, Endpoint: &endpoint, ReturnSubscriptionArn: true,
		Attributes: map[string]string{"RedrivePolicy": redrivePolicy(s.name)},
	}
	for i := 0; i < len(attributes); i += 2 {
		in.Attributes[attributes[i]] = attributes[i+1]
	}
	out, err := s.sns.Subscribe(s.Context(), in)
	if err != nil {
		return "", err
	}
	return *out.SubscriptionArn, nil
}

func (s *story) subscribe(protocol, endpoint string, attributes ...string) string {
	s.Helper()
	arn, err := s.trySubscribe(protocol, endpoint, attributes...)
	s.must(err)
	return arn
}

// confirm confirms a subscription with token, and returns the subscription's ARN.
func (s *story) confirm(token string) string {
	s.Helper()
	out, err := s.sns.ConfirmSubscription(s.Context(), &sns.ConfirmSubscriptionInput{TopicArn: &s.topic, Token: &token})
	s.must(err)
	return *out.SubscriptionArn
}

// publish publishes a message to the story's topic, and returns its MessageId.
func (s *story) publish(message string) string {
	s.Helper()
	return s.publishInput(&sns.PublishInput{Message: &message})
}

func (s *story) publishInput(in *sns.PublishInput) string {
	s.Helper()
	in.TopicArn = &s.topic
	out, err := s.sns.Publish(s.Context(), in)
	s.must(err)
	return *out.MessageId
}

// run runs a "holdfast topic" subcommand, and checks its exit code.
func (s *story) run(code int, args ...string) string {
	s.Helper()
	return command(s.T, code, append(append([]string{"topic"}, args...), "--admin", s.broker.Admin)...)
}

func (s *story) look(route string) string {
	s.Helper()
	return get(s.T, http.DefaultClient, s.broker.Admin+route, http.StatusOK)
}

func decode[T any](s *story, text string) (v T) {
	s.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		s.Fatalf("decode %q: %v", text, err)
	}
	return v
}

func (s *story) jobs() []admin.Job {
	s.Helper()
	return decode[admin.JobPage](s, s.look("/jobs?arn="+s.topic)).Jobs
}

// settle waits until the topic has no pending deliveries, after which nothing more can arrive.
func (s *story) settle() {
	s.Helper()
	s.await("the end of all jobs", func() bool { return len(s.jobs()) == 0 })
}

// subscription returns the admin port's description of a subscription, or the zero value if it does not exist.
func (s *story) subscription(arn string) admin.Subscription {
	s.Helper()
	for _, sub := range decode[admin.TopicSubscriptions](s, s.look("/topics/000000000000/"+s.name+"/subscriptions")).Subscriptions {
		if sub.ARN == arn {
			return sub
		}
	}
	return admin.Subscription{}
}

// deadLetters waits for all pending deliveries to finish, then drains the dead-letter queue and returns the count.
func (s *story) deadLetters() int {
	s.Helper()
	s.settle()
	return drain(s.T, s.broker, s.name)
}

// metric returns the value of holdfast_sns_NAME for the topic's HTTP deliveries.
func (s *story) metric(name string) string {
	s.Helper()
	_, rest, _ := strings.Cut(s.look("/metrics"), fmt.Sprintf(`holdfast_sns_%s{account="000000000000",protocol="http",topic=%q} `, name, s.name))
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// logged waits for a log line about the topic that contains text, and returns all log lines about the topic.
func (s *story) logged(text string) (lines string) {
	s.Helper()
	s.await(text+" in the log", func() bool {
		lines = ""
		for line := range strings.Lines(s.broker.log.String()) {
			if strings.Contains(line, s.name) {
				lines += line
			}
		}
		return strings.Contains(lines, text)
	})
	return lines
}
