package services_test

import (
	"context"
	"net/http"
	"time"

	"holdfast.internal/delivery"
)

// throw is the handler of every function that a subscription or target invokes.
func (n *smallNode) throw(ctx context.Context, r delivery.Request) delivery.Result {
	n.awaitConsuming(ctx)
	*r.ErrorResponse = []byte(thrown)
	return handlerError
}

// failureFlows returns flows through functions whose handlers throw. Each delivery must end once: in
// "sink", or counted as dropped.
func failureFlows() map[string]*flow {
	return map[string]*flow{"failure queue": failureQueueFlow(), "failure cycle": failureCycleFlow()}
}

func (c *tenant) configureFailures(function string, retries int, destination string) {
	c.t.Helper()
	c.must(errorOf(c.rest(http.MethodPut, "/2019-09-25/functions/"+function+"/event-invoke-config", object{
		"MaximumRetryAttempts": retries, "DestinationConfig": object{"OnFailure": object{"Destination": destination}},
	})))
}

// failureQueueFlow invokes the function from a rule. Its failure destination changes, and is sometimes missing.
func failureQueueFlow() *flow {
	return &flow{
		pending: "pending invocations", width: 1,
		setUp: func(c *tenant) {
			c.must(c.createFunction("f", nil))
			c.configureFailures("f", 0, c.arn("sqs", "sink"))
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
				c.configureFailures("f", 0, c.arn("sqs", "gone"))
				c.must(c.sqs("DeleteQueue", object{"QueueUrl": "gone"}))
			case 2:
				c.configureFailures("f", 1, c.arn("sqs", "sink"))
			default:
				changeRule(c)
			}
			time.Sleep(time.Second)
			c.configureFailures("f", 0, c.arn("sns", "failed"))
			return 0
		},
	}
}

// failureCycleFlow subscribes two functions to the two topics that are their failure destinations. Each function passes
// an event on to both topics, where it fails four more times. It must go no further, or each round would multiply it.
func failureCycleFlow() *flow {
	subscribe := func(c *tenant, topic, function string) {
		response, err := c.sns("Subscribe", "TopicArn", c.arn("sns", topic), "Protocol", "lambda", "Endpoint", c.arn("lambda", "function:"+function),
			"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", jsonText(object{"deadLetterTargetArn": c.arn("sqs", "sink")}))
		c.must(err)
		c.names[topic+"/"+function] = between(response, "<SubscriptionArn>", "<")
	}
	return &flow{
		pending: "pending deliveries", width: 2,
		setUp: func(c *tenant) {
			for _, function := range []string{"f", "g"} {
				c.must(c.createFunction(function, object{"DeadLetterConfig": object{"TargetArn": c.createTopic("dead")}}))
				c.configureFailures(function, 0, c.createTopic("failed"))
				subscribe(c, "dead", function)
				subscribe(c, "failed", function)
			}
		},
		submit: func(c *tenant, size int) (int, error) {
			return 8, errorOf(c.sns("Publish", "TopicArn", c.arn("sns", "failed"), "Message", c.text(size)))
		},
		change: func(c *tenant) int {
			c.must(errorOf(c.rest(http.MethodPut, concurrencyOfF, object{"ReservedConcurrentExecutions": 0})))
			time.Sleep(time.Second) // so that nothing is published while the subscription is missing
			if c.random.IntN(3) == 0 {
				c.must(errorOf(c.sns("Unsubscribe", "SubscriptionArn", c.names["dead/f"])))
				subscribe(c, "dead", "f")
			}
			c.must(errorOf(c.rest(http.MethodDelete, concurrencyOfF, nil)))
			time.Sleep(time.Second)
			return 0
		},
	}
}
