package eventsapi_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"

	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
)

const ownAccount, otherAccount = "000000000000", "222222222222"

// abbreviations are expanded in all requests, expected responses and policies.
var abbreviations = strings.NewReplacer(
	"$bus/", "arn:aws:events:us-east-1:"+ownAccount+":event-bus/",
	"$rule/", "arn:aws:events:us-east-1:"+ownAccount+":rule/",
	"$queue/", "arn:aws:sqs:us-east-1:"+ownAccount+":",
	"$topic/", "arn:aws:sns:us-east-1:"+ownAccount+":",
	"$function/", "arn:aws:lambda:us-east-1:"+ownAccount+":function:",
	"$shop", `"{\"source\":[\"shop\"]}"`,
)

// client calls the Go SDK with inputs and outputs that are written as JSON.
type client struct {
	t      *testing.T
	broker *testbroker.Broker
	sdk    *eventbridge.Client
	config aws.Config // set only for clients returned by the as method
}

func withClient(t *testing.T, test func(c client)) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.Start()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		test(client{t: t, broker: b, sdk: b.Events})
	})
}

func (c client) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c client) apply(command raftfsm.Command) {
	c.t.Helper()
	outcome, err := c.broker.Machine.Execute(command)
	c.check(errors.Join(err, outcome.Err))
}

// as returns the client of a user who has the given policy statements.
func (c client) as(account, name, statements string) client {
	c.t.Helper()
	key := "AKIA" + strings.ToUpper(name)
	c.apply(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: name},
		iam.AddKey{Account: account, User: name, ID: key, Secret: iam.Secret{Data: "secret"}},
		iam.PutUserPolicy{Account: account, User: name, Policy: "p", Document: `{"Statement":[` + abbreviations.Replace(statements) + `]}`},
	}})
	id := c.broker.Machine.Identities().User(account, name).ID
	c.config = c.broker.SDKConfig(httpapi.Principal{Account: account, KeyID: key, UserID: id})
	c.sdk = eventbridge.NewFromConfig(c.config)
	return c
}

// call invokes an action, and returns its output with unset members and timestamps removed.
func (c client) call(action, input string) (output map[string]any, err error) {
	c.t.Helper()
	method := reflect.ValueOf(c.sdk).MethodByName(action)
	in, decoder := reflect.New(method.Type().In(1).Elem()), json.NewDecoder(strings.NewReader(abbreviations.Replace(input)))
	decoder.DisallowUnknownFields()
	c.check(decoder.Decode(in.Interface()))
	results := method.Call([]reflect.Value{reflect.ValueOf(c.t.Context()), in})
	if !results[1].IsNil() {
		return nil, results[1].Interface().(error)
	}
	encoded, err := json.Marshal(results[0].Interface())
	c.check(errors.Join(err, json.Unmarshal(encoded, &output)))
	prune(output)
	return output, nil
}

func prune(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			prune(item)
		}
	case map[string]any:
		maps.DeleteFunc(v, func(name string, member any) bool {
			prune(member)
			return member == nil || member == "" || name == "ResultMetadata" || strings.HasSuffix(name, "Time")
		})
	}
}

func (c client) do(action, input string) map[string]any {
	c.t.Helper()
	output, err := c.call(action, input)
	if err != nil {
		c.t.Fatalf("%s %.200s: %v", action, input, err)
	}
	return output
}

func (c client) expect(action, input, output string) {
	c.t.Helper()
	var want map[string]any
	c.check(json.Unmarshal([]byte(abbreviations.Replace(output)), &want))
	if got := c.do(action, input); !reflect.DeepEqual(got, want) {
		c.t.Errorf("%s %s:\n got %v\nwant %v", action, input, got, want)
	}
}

// reject calls an action that must fail with want ("CODE: MESSAGE"; "..." matches any text) and change nothing.
func (c client) reject(action, input, want string) {
	c.t.Helper()
	before := c.stored()
	_, err := c.call(action, input)
	got := describeError(err)
	prefix, suffix, partial := strings.Cut(abbreviations.Replace(want), "...")
	if !strings.HasPrefix(got, prefix) || !strings.HasSuffix(got, suffix) || !partial && got != prefix {
		c.t.Errorf("%s %.200s:\n got %.500s\nwant %s", action, input, got, want)
	}
	if c.stored() != before {
		c.t.Errorf("%s %.200s: changed the state", action, input)
	}
}

// post sends a raw request that the SDK would not send, and returns the response's status and body. If action is empty,
// it uses the Query protocol.
func (c client) post(action, body string) string {
	r, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, "http://holdfast.invalid/", strings.NewReader(body))
	c.check(err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if action != "" {
		r.Header.Set("Content-Type", "application/x-amz-json-1.1")
		r.Header.Set("X-Amz-Target", "AWSEvents."+action)
	}
	response, err := c.broker.SDKConfig(httpapi.Principal{Account: ownAccount}).HTTPClient.Do(r)
	c.check(err)
	defer response.Body.Close()
	document, err := io.ReadAll(response.Body)
	c.check(err)
	return fmt.Sprintf("%d %s", response.StatusCode, document)
}

func (c client) stored() string {
	var state strings.Builder
	c.broker.Machine.View(func(v raftfsm.View) {
		v.State(events.Name).Snapshot().Encode(5, func(part []byte) { state.Write(part) })
		fmt.Fprint(&state, v.Topics().InternalTopics(events.Name))
	})
	return state.String()
}

// listOf returns a JSON array of n items, each made by formatting its index with format.
func listOf(n int, format string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = fmt.Sprintf(format, i)
	}
	return "[" + strings.Join(items, ",") + "]"
}
