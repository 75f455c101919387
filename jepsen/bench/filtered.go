package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"
)

// These NewLoad phases send the same JSON document to one queue through equivalent EventBridge and SNS filters.
const (
	phasePutEvents       = "put-events"
	phaseFilteredPublish = "filtered-publish"

	eventPattern = `{"detail":{"kind":["order"],"total":[{"numeric":[">",100]}]}}`
	filterPolicy = `{"kind":["order"],"total":[{"numeric":[">",100]}]}`

	// unmatchedPolicy is the format of the filter policies, and of the patterns' details, that match no message.
	unmatchedPolicy = `{"kind":["other-%d"]}`
)

// eventsJSON is the protocol of EventBridge.
const eventsJSON = "json-1.1"

// Each JSON document consists of documentStart, a stamp (a hex counter) with padding, and documentEnd.
const (
	documentStart = `{"kind":"order","total":125.5,"currency":"EUR","customer":{"id":4711,"name":"Ada","country":"DE"},` +
		`"items":[{"sku":"A-1","count":2},{"sku":"B-2","count":1}],"note":"`
	documentEnd = `"}`
)

func newFilteredLoad(ctx context.Context, o Options, phase string) (Load, error) {
	o, err := o.withDefaults()
	if err != nil {
		return Load{}, err
	}
	padded := o.Body - len(documentStart+documentEnd)
	if len(o.Endpoints) == 0 || o.Floor || o.Signer != nil || o.Queues != 1 || padded < stampSize {
		return Load{}, fmt.Errorf("load %q: needs an endpoint, one queue and a body of at least %d bytes, and supports no floor and no signer",
			phase, len(documentStart+documentEnd)+stampSize)
	}
	t, deleteQueue, err := o.loadTarget(ctx, phase)
	if err != nil {
		return Load{}, err
	}
	connect, newPut := t.createFilteredTopic, t.filteredPublish
	if phase == phasePutEvents {
		connect, newPut = t.createRules, putEvents
	}
	disconnect, err := connect(ctx, o.Unmatched)
	if err != nil {
		deleteQueue()
		return Load{}, err
	}
	workers := newWorkers(t, phase, o)
	load := Load{Close: func() { closeAll(workers); disconnect(); deleteQueue() }}
	for i, w := range workers {
		w.requests[callPublish] = newPut(t.endpoints[i%len(t.endpoints)].Host, padded)
		w.requests[callPublish].finish()
		load.Steps = append(load.Steps, func(ctx context.Context) (int, error) {
			n := w.send(ctx, callPublish)
			return n, w.first
		})
	}
	if err := workers[0].checkDelivery(ctx); err != nil {
		load.Close()
		return Load{}, fmt.Errorf("load %q: %w", phase, err)
	}
	return load, nil
}

// checkDelivery verifies that a message reaches the queue, because PutEvents and Publish also succeed if nothing
// matches.
func (w *worker) checkDelivery(ctx context.Context) error {
	w.shape.wait = 20 // seconds
	w.shape.fill(w.requests[callReceive], callReceive)
	if w.send(ctx, callPublish) > 0 && len(w.receive(ctx, callReceive)) > 0 {
		return nil
	}
	return errors.Join(errors.New("the first message did not reach the queue"), w.first)
}

func filterAttributes(policy string) string {
	return rawDelivery + "&Attributes.entry.2.key=FilterPolicyScope&Attributes.entry.2.value=MessageBody" +
		"&Attributes.entry.3.key=FilterPolicy&Attributes.entry.3.value=" + url.QueryEscape(policy)
}

// createFilteredTopic subscribes the queue to a new topic. The queues of the unmatched subscriptions do not exist.
func (t *target) createFilteredTopic(ctx context.Context, unmatched int) (cleanup func(), err error) {
	if cleanup, err = t.createTopic(ctx, filterAttributes(filterPolicy)); err != nil {
		return nil, err
	}
	c := newConnection(t.endpoints[0])
	c.until(time.Now().Add(time.Minute))
	defer c.close()
	for i := range unmatched {
		subscribe := fmt.Sprintf("Action=Subscribe&TopicArn=%s&Protocol=sqs&Endpoint=%s-%d", t.topic, strings.Replace(t.topic, ":sns:", ":sqs:", 1), i)
		if _, err := t.ask(ctx, c, subscribe+filterAttributes(fmt.Sprintf(unmatchedPolicy, i)), "<SubscriptionArn>", "<"); err != nil {
			cleanup()
			return nil, fmt.Errorf("subscribe: %w", err)
		}
	}
	return cleanup, nil
}

func (t *target) filteredPublish(host string, padded int) *request {
	return newRequest(host, Query, callPublish).text("Action=Publish" + snsVersion + "&TopicArn=" + t.topic + "&Message=").
		text(url.QueryEscape(documentStart)).message(padded).text(url.QueryEscape(documentEnd))
}

func newEventsRequest(host, action string) *request {
	return newRequest(host, eventsJSON, callPublish, "X-Amz-Target: AWSEvents."+action)
}

func putEvents(host string, padded int) *request {
	escape := strings.NewReplacer(`"`, `\"`).Replace
	return newEventsRequest(host, "PutEvents").text(`{"Entries":[{"Source":"shop","DetailType":"Order placed","Detail":"`).
		text(escape(documentStart)).message(padded).text(escape(documentEnd) + `"}]}`)
}

// createRules adds the matching rule and the unmatched ones to the default bus. cleanup deletes them.
func (t *target) createRules(ctx context.Context, unmatched int) (cleanup func(), err error) {
	queue := path.Base(t.queues[0])
	var rules []string
	cleanup = func() { // errors are ignored, because a leftover rule is harmless
		for _, rule := range rules {
			_, _ = t.callEvents(ctx, "RemoveTargets", `{"Rule":"`+rule+`","Ids":["queue"]}`)
			_, _ = t.callEvents(ctx, "DeleteRule", `{"Name":"`+rule+`"}`)
		}
	}
	for i := range 1 + unmatched {
		rule, pattern := fmt.Sprintf("%s-%d", queue, i), eventPattern
		if i > 0 {
			pattern = fmt.Sprintf(`{"detail":`+unmatchedPolicy+`}`, i)
		}
		rules = append(rules, rule)
		if err := t.createRule(ctx, rule, pattern, queue); err != nil {
			cleanup()
			return nil, err
		}
	}
	return cleanup, nil
}

func (t *target) createRule(ctx context.Context, rule, pattern, queue string) error {
	response, err := t.callEvents(ctx, "PutRule", `{"Name":"`+rule+`","EventPattern":`+strconv.Quote(pattern)+`}`)
	if err != nil {
		return err
	}
	ruleARN, _ := jsonFields.find(response, []byte(`"RuleArn":`))
	queueARN := strings.NewReplacer(":events:", ":sqs:", ":rule/"+rule, ":"+queue).Replace(string(ruleARN))
	_, err = t.callEvents(ctx, "PutTargets", `{"Rule":"`+rule+`","Targets":[{"Id":"queue","Arn":"`+queueARN+`"}]}`)
	return err
}

func (t *target) callEvents(ctx context.Context, action, body string) ([]byte, error) {
	c := newConnection(t.endpoints[0])
	c.until(time.Now().Add(time.Minute))
	defer c.close()
	status, response, err := c.roundTrip(ctx, newEventsRequest(c.endpoint.Host, action).text(body).finish())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", action, err)
	}
	if status != http.StatusOK {
		return nil, fmt.Errorf("%s: status %d: %s", action, status, response)
	}
	return response, nil
}
