package services_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/store"
	"holdfast.internal/export"
	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sqs"
)

const (
	mappingsPath = "/2015-03-31/event-source-mappings"
	queuePrefix  = "arn:aws:sqs:us-east-1:" + account + ":"
	lambdaPrefix = "arn:aws:lambda:us-east-1:" + account + ":"
	unknownUUID  = "00000000-0000-4000-8000-000000000000"
	otherAccount = "222222222222"
)

// withoutPoller returns all services without the Lambda poller. Tests finish transitions with member.settle.
func withoutPoller() services.List {
	list := services.All()
	for i := range list {
		if list[i].State == lambda.Service {
			list[i].Workers, list[i].Admin = nil, nil
		}
	}
	return list
}

func (m *member) apply(commands ...raftfsm.Command) {
	m.t.Helper()
	for _, c := range commands {
		outcome, err := m.node.Do(m.t.Context(), c)
		testenv.Must(m.t, cmp.Or(err, outcome.Err))
	}
}

func createQueue(account, name string, attributes ...sqs.Attribute) sqs.CreateQueue {
	return sqs.CreateQueue{Queue: sqs.QueueKey{Account: account, Name: name}, Attributes: attributes}
}

// seedLambda defines functions and empty queues, so no function is ever called.
func (m *member) seedLambda() *member {
	m.t.Helper()
	m.apply(
		raftfsm.SetSetting{Name: "lambda", Value: fmt.Sprintf("f=%[1]s/f,g=%[1]s/g,slow=%[1]s/slow", m.api)},
		raftfsm.SetSetting{Name: "lambda-timeout", Value: "30s,slow=60s"},
		createQueue(account, "q"),
		createQueue(account, "long", sqs.Attribute{Name: "VisibilityTimeout", Value: "60"}),
		createQueue(account, "q.fifo", sqs.Attribute{Name: "FifoQueue", Value: "true"}),
	)
	return m
}

func startLambda(t *testing.T) *member {
	t.Helper()
	return startMember(t, withoutPoller(), cluster.Config{DataDir: t.TempDir()}).seedLambda()
}

func (m *member) mappings() (all []lambda.Mapping) {
	testenv.Must(m.t, m.node.CatchUp(m.t.Context()))
	m.node.View(func(v raftfsm.View) { all = lambda.Mappings(v) })
	return all
}

func (m *member) settle() {
	m.t.Helper()
	for _, one := range m.mappings() {
		m.apply(lambda.CompleteTransition{Key: one.Key, Revision: one.Revision})
	}
}

// send makes a request, signed unless key is zero. The pattern want must match "STATUS ERROR-TYPE BODY".
func (m *member) send(key sigv4.Credentials, service, method, path, body, want string, header ...string) (document map[string]any) {
	m.t.Helper()
	r, err := http.NewRequestWithContext(m.t.Context(), method, m.api+path, strings.NewReader(body))
	testenv.Must(m.t, err)
	r.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	if key.ID != "" {
		credentials, hash := aws.Credentials{AccessKeyID: key.ID, SecretAccessKey: key.Secret}, fmt.Sprintf("%x", sha256.Sum256([]byte(body)))
		testenv.Must(m.t, v4.NewSigner().SignHTTP(m.t.Context(), credentials, r, hash, service, "us-east-1", time.Now()))
	}
	response, err := http.DefaultClient.Do(r)
	testenv.Must(m.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	testenv.Must(m.t, err)
	code := cmp.Or(response.Header.Get("x-amzn-query-error"), response.Header.Get("x-amzn-ErrorType")) // as boto3 chooses
	if got := fmt.Sprintf("%d %s %s", response.StatusCode, code, text); !regexp.MustCompile(want).MatchString(got) {
		m.t.Errorf("%s %s %.200s: got %.600s, want a match of %s", method, path, body, got, want)
	}
	_ = json.Unmarshal(text, &document) // not every response is JSON
	return document
}

func (m *member) rest(method, path, body, want string) map[string]any {
	m.t.Helper()
	return m.send(rootKey, "lambda", method, path, body, want)
}

func mappingBody(queue, function string, members ...string) string {
	return "{" + strings.Join(append([]string{`"EventSourceArn":"` + queuePrefix + queue + `"`, `"FunctionName":"` + function + `"`}, members...), ",") + "}"
}

// create creates an event source mapping and returns its URL path.
func (m *member) create(queue, function string, members ...string) string {
	m.t.Helper()
	return fmt.Sprint(mappingsPath, "/", m.rest("POST", mappingsPath, mappingBody(queue, function, members...), `^202 `)["UUID"])
}

func tagsPath(mappingPath string) string {
	return "/2017-03-31/tags/" + url.QueryEscape(lambdaPrefix+"event-source-mapping:"+strings.TrimPrefix(mappingPath, mappingsPath+"/"))
}

func invalid(message string) string {
	return `^400 InvalidParameterValueException {"Type":"User","message":"` + regexp.QuoteMeta(message)
}

const (
	violation = `^400 ValidationException {"message":"1 validation error detected: Value `
	notFound  = `^404 ResourceNotFoundException {"Type":"User","Message":"The resource you requested does not exist."}$`
	inUse     = `^400 ResourceInUseException {"Type":"User","Message":`
)

func TestMappingIsCreatedAsInAWS(t *testing.T) {
	m := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()}).seedLambda()
	got := m.rest("POST", mappingsPath+"/", mappingBody("q", "f"), `^202 `)
	id := fmt.Sprint(got["UUID"])
	if seconds, _ := got["LastModified"].(float64); time.Since(time.UnixMilli(int64(seconds*1000))).Abs() > time.Hour {
		t.Errorf("got LastModified %v, want the current time in seconds", got["LastModified"])
	}
	delete(got, "LastModified")
	want := map[string]any{
		"BatchSize": 10, "EventSourceArn": queuePrefix + "q", "EventSourceMappingArn": lambdaPrefix + "event-source-mapping:" + id,
		"FunctionArn": lambdaPrefix + "function:f", "FunctionResponseTypes": []string{}, "MaximumBatchingWindowInSeconds": 0,
		"State": "Creating", "StateTransitionReason": "USER_INITIATED", "UUID": id,
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
	await(t, "the poller", func() bool { return m.rest("GET", mappingsPath+"/"+id, "", `^200 `)["State"] == "Enabled" })

	m.rest("POST", mappingsPath, mappingBody("q", lambdaPrefix+"function:f"), `^409 ResourceConflictException .*`+regexp.QuoteMeta(
		`An event source mapping with SQS arn (\" `+queuePrefix+`q \") and function (\" f \") already exists. Please update or delete the existing mapping with UUID `+id))
	m.rest("POST", mappingsPath, mappingBody("q", account+":function:g:$LATEST"), `^202 .*:function:g:\$LATEST"`)
	m.create("long", "slow", `"BatchSize":11`, `"MaximumBatchingWindowInSeconds":1`)
	m.rest("POST", mappingsPath, mappingBody("q.fifo", "f", `"Enabled":false`), `^202 .*"State":"Disabled"`)
}

func TestInvalidMappingRequestsChangeNothing(t *testing.T) {
	m := startLambda(t)
	path := m.create("q", "g")
	m.settle()
	before := fmt.Sprint(m.mappings())
	filters := func(patterns ...string) string {
		var list []map[string]string
		for _, p := range patterns {
			list = append(list, map[string]string{"Pattern": p})
		}
		text, _ := json.Marshal(list)
		return `"FilterCriteria":{"Filters":` + string(text) + `}`
	}
	badPattern := invalid("Invalid filter pattern definition.")
	unknownKey := func(key string) string {
		return invalid(`Invalid filter pattern definition. An SQS record has no key \"`+key+`\"`) + `.* under \\"body\\"`
	}
	for member, want := range map[string]string{
		`"BatchSize":11`:                                   invalid("Maximum batch window in seconds must be greater than 0 if maximum batch size is greater than 10"),
		`"BatchSize":0`:                                    violation + `'0' at 'batchSize' .* greater than or equal to 1"`,
		`"BatchSize":"ten"`:                                `^400 InvalidRequestContentException .*BatchSize`,
		`"ScalingConfig":[]`:                               `^400 InvalidRequestContentException .*The value of ScalingConfig has`,
		`"BatchSize":`:                                     `^400 InvalidRequestContentException `,
		`"MaximumBatchingWindowInSeconds":301`:             violation + `'301'`,
		`"FunctionName":"none"`:                            invalid("Function does not exist. Holdfast runs no code, and has no URL to call. An operator must first run: holdfast function bind none URL"),
		`"FunctionName":"a b"`:                             violation + `'a b' at 'functionName'`,
		`"FunctionName":"slow"`:                            invalid("Queue visibility timeout: 30 seconds is less than Function timeout: 60 seconds"),
		`"FunctionName":"` + otherAccount + `:function:f"`: invalid("Function does not exist"),
		`"FunctionResponseTypes":["All"]`:                  violation + `'All'`,
		`"ScalingConfig":{"MaximumConcurrency":0}`:         violation + `'0'`,
		`"ScalingConfig":{"MaximumConcurrency":1}`:         violation + `'1'`,
		`"ScalingConfig":{"MaximumConcurrency":1001}`:      violation + `'1001'`,
		`"MetricsConfig":{"Metrics":["Other"]}`:            violation + `'Other'`,
		`"KMSKeyArn":"key"`:                                violation + `'key'`,
		`"StartingPosition":"LATEST"`:                      invalid("StartingPosition is not valid for SQS event sources."),
		`"StartingPosition":"0"`:                           violation + `'0' at 'startingPosition'`,
		`"DestinationConfig":{},"FunctionName":"none"`:     invalid("Unsupported DestinationConfig parameter for given event source mapping type."),
		`"MaximumRetryAttempts":0`:                         invalid("Unsupported MaximumRetryAttempts parameter"),
		filters(`{"type":["parcel"]}`):                     unknownKey("type"),
		filters(`{"body":["a"]}`, `{"$or":[{"body":["a"]},{"Body":{"a":[1]}}]}`): unknownKey("Body"),
		filters(`{"body":{"type":"parcel"}}`):                                    invalid(`Invalid filter pattern definition. \"type\" must be an object or an array"`),
		filters(`null`):                                                          badPattern,
		filters(`simple string`):                                                 invalid("Invalid filter pattern definition. failed to parse JSON. Unrecognized token 'simple'"),
		filters(`{"eventSource":"aws:sqs"}`):                                     badPattern,
		filters(`{"eventSource":[]}`):                                            badPattern,
		filters(`{"a":[{"wildcard":"*a*b*c*d*e*"}]}`):                            invalid("Invalid filter pattern definition. Event pattern is not valid. Reason: A value has more than 5 wildcard characters"),
		filters(strings.Repeat(" ", 4097)):                                       violation,
		filters(slices.Repeat([]string{`{"a":[1]}`}, 11)...):                     invalid("An event source mapping can have at most 10 filters."),
	} {
		m.rest("POST", mappingsPath, mappingBody("q", "f", member), want)
		m.rest("PUT", path, "{"+member+"}", want)
	}
	for body, want := range map[string]string{
		`{"FunctionName":"f"}`:                                                          invalid("Unrecognized event source."),
		`{"EventSourceArn":"` + queuePrefix + `q"}`:                                     violation + `null at 'functionName'`,
		mappingBody("none", "none"):                                                     invalid("Function does not exist"),
		mappingBody("none", "f"):                                                        invalid("Error occurred while ReceiveMessage. SQS Error Code: AWS.SimpleQueueService.NonExistentQueue."),
		mappingBody("q", "f", `"Tags":{"aws:a":""}`):                                    invalid("Tag keys that begin with aws: are reserved."),
		mappingBody("q.fifo", "f", `"MaximumBatchingWindowInSeconds":1`):                invalid("Batching window is not supported for FIFO queues"),
		mappingBody("q.fifo", "f", `"MaximumBatchingWindowInSeconds":1,"BatchSize":11`): invalid("Batch size must not be"),
		strings.Replace(mappingBody("q", "f"), ":sqs:", ":kinesis:", 1):                 invalid("Unrecognized event source."),
		strings.Replace(mappingBody("q", "f"), account, otherAccount, 1):                invalid("The event source must be in the caller's account"),
		strings.Replace(mappingBody("q", "f"), "us-east-1", "eu-west-1", 1):             invalid("The event source must be in the same region"),
	} {
		m.rest("POST", mappingsPath, body, want)
	}
	for _, method := range []string{"GET", "PUT", "DELETE"} {
		m.rest(method, mappingsPath+"/"+unknownUUID, "", notFound)
		m.rest(method, mappingsPath+"/x", "", notFound)
	}
	m.rest("POST", "/2015-03-31/functions/f/invocations", "{}", `^400 InvalidRequestContentException .*does not support Invoke`)
	if after := fmt.Sprint(m.mappings()); after != before {
		t.Errorf("got mappings %s, want %s", after, before)
	}
}

func TestMappingIsUpdatedAndDeleted(t *testing.T) {
	m := startLambda(t)
	const options = `"FilterCriteria":{"Filters":[{"Pattern":"{\"body\": [\"a\"]}"}]},"ScalingConfig":{"MaximumConcurrency":2},` +
		`"MetricsConfig":{"Metrics":["EventCount"]},"ProvisionedPollerConfig":{"MinimumPollers":2}`
	path := m.create("q", "f", options, `"FunctionResponseTypes":["ReportBatchItemFailures"]`)
	m.rest("PUT", path, `{}`, inUse)
	m.rest("DELETE", path, "", inUse)
	m.settle()
	m.rest("PUT", path, `{"BatchSize":5,"FunctionName":"g"}`, `^202 .*function:g","State":"Updating".*"BatchSize":5.*ReportBatchItemFailures.*`+regexp.QuoteMeta(options))
	m.settle()
	m.rest("PUT", path, `{"FilterCriteria":{},"ScalingConfig":{},"MetricsConfig":{},"ProvisionedPollerConfig":{},"FunctionResponseTypes":[]}`,
		`^202 .*"BatchSize":5.*"FunctionResponseTypes":\[\]}$`)
	m.settle()
	m.create("q", "f")
	m.rest("PUT", path, `{"FunctionName":"f"}`, `^409 ResourceConflictException `)

	m.apply(sqs.DeleteQueue{Queue: sqs.QueueKey{Account: account, Name: "q"}})
	m.rest("PUT", path, `{"Enabled":false}`, `^202 .*"State":"Disabling"`)
	m.rest("PUT", path, `{"Enabled":true}`, invalid("Error occurred while ReceiveMessage."))
	m.rest("DELETE", path, "", `^202 .*"State":"Deleting"`)
	m.settle()
	m.rest("GET", path, "", notFound)
}

func TestMappingsAreListed(t *testing.T) {
	m := startLambda(t)
	a, b, c := m.create("q", "f"), m.create("q", "g"), m.create("long", "f")
	list := func(query string) (paths []string, marker string) {
		document := m.rest("GET", mappingsPath+"?"+query, "", `^200  {"EventSourceMappings":\[`)
		items, _ := document["EventSourceMappings"].([]any)
		for _, item := range items {
			paths = append(paths, fmt.Sprint(mappingsPath, "/", item.(map[string]any)["UUID"]))
		}
		marker, _ = document["NextMarker"].(string)
		return paths, url.QueryEscape(marker)
	}
	for query, want := range map[string][]string{
		"": {a, b, c}, "FunctionName=f": {a, c}, "FunctionName=none": nil, "FunctionName=" + otherAccount + ":function:f": nil,
		"EventSourceArn=" + queuePrefix + "q": {a, b}, "EventSourceArn=other": nil,
		"EventSourceArn=" + queuePrefix + "q&FunctionName=" + lambdaPrefix + "function:g": {b},
	} {
		if got, marker := list(query); !slices.Equal(got, slices.Sorted(slices.Values(want))) || marker != "" {
			t.Errorf("%s: got %v and marker %q, want %v", query, got, marker, want)
		}
	}
	first, marker := list("FunctionName=f&MaxItems=1")
	second, end := list("FunctionName=f&MaxItems=1&Marker=" + marker)
	if want := []string{min(a, c), max(a, c)}; len(first) != 1 || !slices.Equal(append(first, second...), want) || end != "" {
		t.Errorf("got pages %v and %v, then marker %q; want %v", first, second, end, want)
	}
	m.rest("GET", mappingsPath+"?MaxItems=0", "", violation)
	m.rest("GET", mappingsPath+"?Marker=x", "", invalid("Invalid marker."))
}

func TestMappingTagsAndFunctions(t *testing.T) {
	m := startLambda(t)
	tags := tagsPath(m.create("q", "f", `"Tags":{"a":"1","b":"2"}`))
	m.rest("POST", tags, `{"Tags":{"b":"3","c":"4"}}`, `^204  $`)
	m.rest("DELETE", tags+"?tagKeys=a&tagKeys=none", "", `^204  $`)
	many := map[string]string{}
	for i := range lambda.MaxTags - 1 {
		many[fmt.Sprint(i)] = ""
	}
	body, _ := json.Marshal(map[string]any{"Tags": many})
	m.rest("POST", tags, string(body), invalid("An event source mapping can have at most 50 tags."))
	m.rest("GET", tags, "", `^200  {"Tags":{"b":"3","c":"4"}}$`)
	m.rest("GET", tagsPath(unknownUUID), "", notFound)

	m.rest("GET", "/2015-03-31/functions/slow/configuration", "", `^200  {"FunctionName":"slow",.*"Timeout":60,.*"State":"Active","LastUpdateStatus":"Successful"}$`)
	m.rest("GET", "/2015-03-31/functions/f?Qualifier=live", "", `^200  {"Configuration":{"FunctionName":"f","FunctionArn":"`+lambdaPrefix+`function:f:live"`)
	m.rest("GET", "/2015-03-31/functions/none", "", `^404 ResourceNotFoundException .*Function not found: `+lambdaPrefix+`function:none"`)
}

func (m *member) allow(userAccount string, statements ...string) {
	m.t.Helper()
	if user, _ := m.node.Identities().Key(userKey.ID); user == nil {
		m.apply(iam.Update{Changes: []iam.Change{
			iam.CreateUser{Account: userAccount, User: "u"},
			iam.AddKey{Account: userAccount, User: "u", ID: userKey.ID, Secret: iam.Secret{Data: userKey.Secret}},
		}})
	}
	m.apply(iam.Update{Changes: []iam.Change{
		iam.PutUserPolicy{Account: userAccount, User: "u", Policy: "p", Document: `{"Statement":[` + strings.Join(statements, ",") + `]}`},
	}})
}

func TestMappingRequestsAreAuthorizedAndAudited(t *testing.T) {
	m := startLambda(t)
	const everything = `{"Effect":"Allow","Action":"*","Resource":"*"}`
	deny := func(action string) string { return `{"Effect":"Deny","Action":"` + action + `","Resource":"*"}` }
	denied := func(action string) string {
		return `^403 AccessDeniedException {"Message":"User: .* perform: ` + action + ` `
	}
	asUser := func(method, path, body, want string) {
		t.Helper()
		m.send(userKey, "lambda", method, path, body, want)
	}
	path, other := m.create("q", "f"), m.create("q", "g", `"Tags":{"team":"b"}`)
	m.settle()
	before := fmt.Sprint(m.mappings())

	for _, action := range []string{"sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"} {
		m.allow(account, everything, deny(action))
		asUser("POST", mappingsPath, mappingBody("long", "f"), denied(action))
		asUser("PUT", path, `{"BatchSize":1}`, denied(action))
	}
	for _, c := range [][4]string{
		{"CreateEventSourceMapping", "POST", mappingsPath, mappingBody("long", "f")},
		{"TagResource", "POST", mappingsPath, mappingBody("long", "f", `"Tags":{"a":""}`)},
		{"ListEventSourceMappings", "GET", mappingsPath},
		{"GetEventSourceMapping", "GET", path},
		{"UpdateEventSourceMapping", "PUT", path},
		{"DeleteEventSourceMapping", "DELETE", path},
		{"ListTags", "GET", tagsPath(path)},
		{"TagResource", "POST", tagsPath(path), `{"Tags":{"a":""}}`},
		{"UntagResource", "DELETE", tagsPath(other) + "?tagKeys=team"},
		{"GetFunction", "GET", "/2015-03-31/functions/f"},
		{"GetFunctionConfiguration", "GET", "/2015-03-31/functions/f/configuration"},
	} {
		m.allow(account, everything, deny("lambda:"+c[0]))
		asUser(c[1], c[2], c[3], denied("lambda:"+c[0]))
		m.send(sigv4.Credentials{}, "", c[1], c[2], c[3], `^403 MissingAuthenticationTokenException `)
	}
	m.allow(account, `{"Effect":"Allow","Action":"sqs:*","Resource":"*"}`,
		`{"Effect":"Allow","Action":"lambda:*","Resource":"*","Condition":{"ArnEquals":{"lambda:FunctionArn":"`+lambdaPrefix+`function:f"}}}`)
	asUser("POST", mappingsPath, mappingBody("long", "g"), `^403 `)
	asUser("PUT", path, `{"FunctionName":"g:live"}`, `^403 `)
	asUser("PUT", other, `{"FunctionName":"f"}`, `^403 `)
	asUser("DELETE", other, "", `^403 `)
	if after := fmt.Sprint(m.mappings()); after != before {
		t.Errorf("got mappings %s, want %s", after, before)
	}
	asUser("POST", mappingsPath, mappingBody("long", "f", `"FilterCriteria":{"Filters":[{"Pattern":"{\"body\":[\"secret\"]}"}]}`), `^202 `)
	asUser("PUT", path, `{"Enabled":false}`, `^202 `)

	m.allow(account, `{"Effect":"Allow","Action":"lambda:*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"b"}}}`)
	asUser("GET", other, "", `^200 `)
	asUser("DELETE", tagsPath(other)+"?tagKeys=team", "", `^204 `)
	asUser("GET", other, "", `^403 `)

	testenv.Must(t, m.audit.Close(t.Context()))
	for _, want := range []string{
		`"CreateEventSourceMapping".*"userName":"u".*"eventSourceArn":"` + queuePrefix + `long","filterCriteria":.*"functionName":"f".*event-source-mapping:`,
		`"UpdateEventSourceMapping".*"userName":"u".*"enabled":false.*` + strings.TrimPrefix(path, mappingsPath+"/"),
		`"DeleteEventSourceMapping".*"errorCode":"AccessDeniedException"`,
	} {
		if !regexp.MustCompile(`"eventSource":"lambda.amazonaws.com","eventName":` + want).Match(m.trail.Bytes()) {
			t.Errorf("got no event with %s in the audit log", want)
		}
	}
	if bytes.Contains(m.trail.Bytes(), []byte("secret")) {
		t.Error("the audit log has a filter pattern")
	}
}

func TestQueuePolicyDenyCoversMappings(t *testing.T) {
	m := startLambda(t)
	const deny = `{"Statement":[{"Effect":"Deny","Principal":{"AWS":"arn:aws:iam::` + account + `:user/u"},"Action":"sqs:ReceiveMessage","Resource":"*"}]}`
	m.allow(account, `{"Effect":"Allow","Action":"*","Resource":"*"}`)
	m.apply(createQueue(account, "guarded", sqs.Attribute{Name: "Policy", Value: deny}))
	path := m.create("guarded", "f", `"Enabled":false`)
	const denied = `^403 .*sqs:ReceiveMessage.*explicit deny`
	m.send(userKey, "lambda", "POST", mappingsPath, mappingBody("guarded", "g"), denied)
	for _, body := range []string{`{"Enabled":true}`, `{"FunctionName":"g"}`, `{"FilterCriteria":{}}`, mappingBody("q", "f")} {
		m.send(userKey, "lambda", "PUT", path, body, denied)
	}
}

func TestEnforcingAccessDisablesMappingsOfOtherAccounts(t *testing.T) {
	m := startLambda(t)
	own := m.create("q", "f")
	m.apply(raftfsm.SetSetting{Name: "access", Value: "open"}, createQueue(otherAccount, "q"), iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
	m.allow(otherAccount, `{"Effect":"Allow","Action":"*","Resource":"*"}`)
	body := strings.Replace(mappingBody("q", "f"), account, otherAccount, 1)
	created := m.send(sigv4.Credentials{ID: otherAccount, Secret: "any"}, "lambda", "POST", mappingsPath, body, `^202 `)
	path := fmt.Sprint(mappingsPath, "/", created["UUID"])
	m.settle()
	effects, err := m.node.Enforcement(t.Context())
	testenv.Must(t, err)
	if want := []string{fmt.Sprint(created["EventSourceMappingArn"])}; !slices.Equal(effects.Disabled, want) {
		t.Errorf("got the preview %v, want %v", effects.Disabled, want)
	}

	m.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	m.settle()
	m.rest("GET", own, "", `"State":"Enabled"`)
	m.rest("GET", path, "", notFound)
	m.send(userKey, "lambda", "GET", path, "", `"State":"Disabled","StateTransitionReason":"ACCESS_ENFORCED"`)
	m.send(userKey, "lambda", "PUT", path, `{"Enabled":true}`, invalid("Function does not exist"))
	m.send(userKey, "lambda", "DELETE", path, "", `^202 `)
}

func TestOtherProtocolsMayUseLambdaPaths(t *testing.T) {
	m := startLambda(t)
	const form, listed = "application/x-www-form-urlencoded", `^200 .*/long`
	for _, key := range []sigv4.Credentials{rootKey, {}} {
		for _, path := range []string{mappingsPath, "/2015-03-31/functions/q"} {
			m.send(key, "sqs", "POST", path, "Action=ListQueues", listed, "Content-Type", form)
			m.send(key, "sqs", "GET", path+"?Action=ListQueues", "", listed)
			m.send(key, "sqs", "POST", path, "{}", listed, "X-Amz-Target", "AmazonSQS.ListQueues")
		}
		m.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	}
	m.send(sigv4.Credentials{}, "", "POST", mappingsPath, mappingBody("q", "f"), `^202 `)
}

func TestMappingsSurviveFailoverAndRestore(t *testing.T) {
	list := withoutPoller()
	members := startCluster(t, list)
	members[0].seedLambda()
	var paths []string
	for i, function := range []string{"f", "g", "slow"} { // two of the three members forward to the leader
		paths = append(paths, members[i].create("long", function, fmt.Sprintf(`"Enabled":%t,"Tags":{"a":"b"}`, i > 0)))
	}
	members[0].settle()
	want := members[0].rest("GET", mappingsPath, "", `^200 `)

	stream, err := members[0].node.Backup(t.Context())
	testenv.Must(t, err)
	defer stream.Close()
	reader, err := backup.NewReader(stream)
	testenv.Must(t, err)
	reader.Services = list.Registry()
	dir := t.TempDir()
	made, err := backup.Restore(t.Context(), reader, dir, "n1")
	testenv.Must(t, err)
	restored := startMember(t, list, cluster.Config{DataDir: dir})
	restored.rest("GET", paths[1], "", `"State":"Enabled","StateTransitionReason":"PAUSED_AFTER_RESTORE"`)
	if made.Paused != 2 || slices.ContainsFunc(restored.mappings(), lambda.Mapping.Active) {
		t.Errorf("got %d paused of %+v, want 2 paused and none active", made.Paused, restored.mappings())
	}
	if resumed, err := restored.node.ResumeAll(t.Context()); resumed != 2 || err != nil {
		t.Errorf("got %d resumed, %v; want 2", resumed, err)
	}

	var i int
	await(t, "a leader", func() bool {
		i = slices.IndexFunc(members, func(m *member) bool { return m.node.Status().Role == "leader" })
		return i >= 0
	})
	testenv.Must(t, members[i].node.Close())
	for _, m := range []*member{restored, members[(i+1)%3]} {
		if got := m.rest("GET", mappingsPath, "", `^200 `); !maps.EqualFunc(got, want, func(a, b any) bool { return fmt.Sprint(a) == fmt.Sprint(b) }) {
			t.Errorf("got %v, want %v", got, want)
		}
		m.rest("GET", tagsPath(paths[2]), "", `{"a":"b"}`)
		m.rest("DELETE", paths[2], "", `^202 `)
	}

	var exported strings.Builder
	testenv.Must(t, store.Directory{Path: members[i].dir, Services: list.Registry()}.ReadState(t.Context(), func(v raftfsm.View, loss error) error {
		return export.Write(&exported, v, v.Now(), loss)
	}))
	if want := `{"type":"omitted","what":"event source mappings: 3"}`; !strings.Contains(exported.String(), want) {
		t.Errorf("got the export %s, want %s in it", &exported, want)
	}
}
