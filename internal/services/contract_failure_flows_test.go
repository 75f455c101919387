package services_test

import (
	"context"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/delivery"
)

// throw is the handler of every function that a subscription or target invokes.
func (n *smallNode) throw(ctx context.Context, r delivery.Request) delivery.Result {
	n.awaitConsuming(ctx)
	*r.ErrorResponse = []byte(thrown)
	return handlerError
}

// failureFlows returns flows through the function "f", whose handler throws. Each accepted event must end once: in
// "sink", or counted as dropped.
func failureFlows() map[string]*flow {
	return map[string]*flow{"failure queue": failureQueueFlow(), "failure cycle": failureCycleFlow()}
}

func (c *tenant) configureFailures(retries int, destination string) {
	c.t.Helper()
	c.must(errorOf(c.rest(http.MethodPut, eventInvokeOfF, object{
		"MaximumRetryAttempts": retries, "DestinationConfig": object{"OnFailure": object{"Destination": destination}},
	})))
}

// failureQueueFlow invokes the function from a rule. Its failure destination changes, and is sometimes missing.
func failureQueueFlow() *flow {
	return &flow{
		pending: "pending invocations", width: 1,
		setUp: func(c *tenant) {
			c.must(c.createFunction("f", nil))
			c.configureFailures(0, c.arn("sqs", "sink"))
			c.must(errorOf(c.subscribe(c.createTopic("failed"), "sink")))
			c.must(c.putRule("default", "flow", shopPattern))
			c.putTargets("default", "flow", c.arn("lambda", "function:f"), "")
		},
		submit: func(c *tenant, size int) (int, error) {
			return 5, c.putEvents("default", jsonText(object{"x": c.text(size)}))
		},
		change: func(c *tenant) int {
			switch c.random.IntN(4) {
			case 0:
				c.must(errorOf(c.rest(http.MethodDelete, pathOfF, nil)))
				time.Sleep(time.Second)
				c.must(c.createFunction("f", nil))
			case 1:
				c.createQueue("gone")
				c.configureFailures(0, c.arn("sqs", "gone"))
				c.must(c.sqs("DeleteQueue", object{"QueueUrl": "gone"}))
			case 2:
				c.configureFailures(1, c.arn("sqs", "sink"))
			default:
				changeRule(c)
			}
			time.Sleep(time.Second)
			c.configureFailures(0, c.arn("sns", "failed"))
			return 0
		},
	}
}

// failureCycleFlow subscribes the function to both of its failure topics. A failure never returns to the topic that it
// came from, so each event alternates between the two until it is too large.
func failureCycleFlow() *flow {
	subscribe := func(c *tenant, topic string) {
		response, err := c.sns("Subscribe", "TopicArn", c.arn("sns", topic), "Protocol", "lambda", "Endpoint", c.arn("lambda", "function:f"),
			"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", jsonText(object{"deadLetterTargetArn": c.arn("sqs", "sink")}))
		c.must(err)
		c.names[topic] = between(response, "<SubscriptionArn>", "<")
	}
	return &flow{
		pending: "pending deliveries", width: 1,
		setUp: func(c *tenant) {
			c.must(c.createFunction("f", object{"DeadLetterConfig": object{"TargetArn": c.createTopic("dead")}}))
			c.configureFailures(0, c.createTopic("failed"))
			subscribe(c, "dead")
			subscribe(c, "failed")
		},
		submit: func(c *tenant, size int) (int, error) {
			quotes := strings.Repeat(`"`, size/8) // their escapes double in each round, which keeps the rounds few
			return 1, errorOf(c.sns("Publish", "TopicArn", c.arn("sns", "failed"), "Message", quotes+c.text(size-len(quotes))))
		},
		change: func(c *tenant) int {
			c.must(errorOf(c.rest(http.MethodPut, concurrencyOfF, object{"ReservedConcurrentExecutions": 0})))
			time.Sleep(time.Second) // so that nothing is published while a topic has no subscription
			if c.random.IntN(3) == 0 {
				c.must(errorOf(c.sns("Unsubscribe", "SubscriptionArn", c.names["dead"])))
				subscribe(c, "dead")
			}
			c.must(errorOf(c.rest(http.MethodDelete, concurrencyOfF, nil)))
			time.Sleep(time.Second)
			return 0
		},
	}
}
