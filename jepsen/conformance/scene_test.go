package conformance

import (
	"crypto/md5"
	"crypto/rand"
	"encoding/hex"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// scene is one run of an SQS test case in one protocol.
type scene struct {
	*testing.T
	wire     wire
	endpoint string
}

// script is one SQS test case. Its id is a case ID from README.md (such as P5 or Q1) or a name.
type script struct {
	id      string
	title   string
	only    wire // "" for both protocols
	setting setting
	long    bool // takes more than 20 s
	play    func(s *scene)
}

// play runs all scripts in parallel, each in every protocol that it applies to.
func play(t *testing.T, scripts []script) {
	t.Parallel()
	for _, c := range scripts {
		t.Run(c.id, func(t *testing.T) {
			t.Parallel()
			if c.long && !*long {
				testenv.LeaveTo(t, "test-long")
			}
			for _, w := range []wire{jsonWire, queryWire} {
				if c.only != "" && c.only != w {
					continue
				}
				t.Run(string(w), func(t *testing.T) {
					t.Parallel()
					c.play(&scene{T: t, wire: w, endpoint: endpoint(t, c.setting)})
				})
			}
		})
	}
}

// client follows no redirects and keeps enough connections for all scripts.
var client = &http.Client{
	Transport: &http.Transport{
		MaxIdleConnsPerHost: 64,
		DisableCompression:  true,
		IdleConnTimeout:     5 * time.Second,
	},
	Timeout:       60 * time.Second,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// do sends a raw request.
func (s *scene) do(r request) response {
	s.Helper()
	return s.ask(s.wire, r)
}

func (s *scene) ask(w wire, r request) response {
	s.Helper()
	a, err := w.do(client, s.endpoint, r)
	if err != nil {
		s.Fatal(err)
	}
	if a.header.Get("x-amzn-RequestId") == "" {
		s.Errorf("the answer has no x-amzn-RequestId")
	}
	return a
}

// call calls an SQS action and returns the response.
func (s *scene) call(action string, members in) response {
	s.Helper()
	return s.do(s.wire.render(action, members))
}

// ok calls an action that must succeed, and returns its output.
func (s *scene) ok(action string, members in) tree {
	s.Helper()
	a := s.call(action, members)
	s.succeeded(action, a)
	return a.out
}

// succeeded checks that an SDK would treat an SQS or SNS response as a success.
func (s *scene) succeeded(action string, a response) {
	s.Helper()
	if a.status != http.StatusOK {
		s.Fatalf("%s: got %d %s %q, want 200", action, a.status, a.code, a.message)
	}
	s.hasContentType(a)
	s.hasRequestID(action, a)
	if a.wire == snsWire && a.result == voids[action] {
		s.Errorf("%s: an element for the output: %v, want %v", action, a.result, !voids[action])
	}
}

func (s *scene) hasContentType(a response) {
	s.Helper()
	got, _, _ := strings.Cut(a.header.Get("Content-Type"), ";")
	want := "text/xml"
	if a.wire == jsonWire {
		want = "application/x-amz-json-1.0"
	}
	if got != want {
		s.Errorf("Content-Type: got %q, want %q", got, want)
	}
}

// hasRequestID checks that the request ID in an XML body matches the response header.
func (s *scene) hasRequestID(action string, a response) {
	s.Helper()
	if id := a.header.Get("x-amzn-RequestId"); a.wire != jsonWire && a.requestID != id {
		s.Errorf("%s: RequestId is %q in the body and %q in the header", action, a.requestID, id)
	}
}

// failure is the error that a case expects.
type failure struct {
	code string // error code in the Query protocol
	text string // exact message; "" if AWS's wording is not recorded
	form string // message in the Query protocol, which may differ from text

	reason bool // a reason may follow the text
}

// withReason allows the cause that Holdfast appends to AWS's text.
func (f failure) withReason() failure {
	f.reason = true
	return f
}

// fails returns an expected error with the given code. texts is empty if the message is unknown, one message for both
// protocols, or one for JSON and one for Query.
func fails(code string, texts ...string) failure {
	f := failure{code: code}
	if len(texts) > 0 {
		f.text, f.form = texts[0], texts[len(texts)-1]
	}
	return f
}

// refused calls an action that must fail with exactly the error want.
func (s *scene) refused(action string, members in, want failure) response {
	s.Helper()
	a := s.call(action, members)
	s.failed(action, a, want)
	return a
}

// failed checks every part of an error response that an SDK reads.
func (s *scene) failed(action string, a response, want failure) {
	s.Helper()
	known, ok := faults[want.code]
	if !ok {
		s.Fatalf("%s: %q is no error of SQS", action, want.code)
	}
	if a.status != known.status || a.code != want.code {
		s.Errorf("%s: got %d %q %q, want %d %q", action, a.status, a.code, a.message, known.status, want.code)
		return
	}
	s.hasContentType(a)
	s.hasRequestID(action, a)
	text := want.text
	if s.wire == queryWire {
		text = want.form
		if !a.detail {
			s.Errorf("%s: the Error has no empty Detail: %s", action, a.body)
		}
	} else if a.kind != known.kind {
		s.Errorf("%s: got __type %q, want %q", action, a.kind, known.kind)
	}
	if text != "" && a.message != text && (!want.reason || !strings.HasPrefix(a.message, text+" Reason: ")) {
		s.Errorf("%s: message\n got %q\nwant %q", action, a.message, text)
	}
	if a.message == "" && want.code != "InvalidAction" {
		s.Errorf("%s: %s without a message", action, a.code)
	}
	if a.fault != "Sender" {
		s.Errorf("%s: got fault %q, want Sender", action, a.fault)
	}
}

const (
	modeled = "com.amazonaws.sqs#"
	generic = "com.amazon.coral.service#"
)

// faults maps Query error codes to their JSON type and HTTP status (SQS API reference, "Common errors"; the statuses
// are those recorded from AWS).
var faults = map[string]struct {
	kind   string
	status int
}{
	"AWS.SimpleQueueService.NonExistentQueue":     {modeled + "QueueDoesNotExist", 400},
	"AWS.SimpleQueueService.QueueDeletedRecently": {modeled + "QueueDeletedRecently", 400},
	"QueueAlreadyExists":                          {modeled + "QueueNameExists", 400},
	"InvalidAttributeName":                        {modeled + "InvalidAttributeName", 400},
	"InvalidAttributeValue":                       {modeled + "InvalidAttributeValue", 400},
	"InvalidMessageContents":                      {modeled + "InvalidMessageContents", 400},
	"ReceiptHandleIsInvalid":                      {modeled + "ReceiptHandleIsInvalid", 404},
	"AWS.SimpleQueueService.PurgeQueueInProgress": {modeled + "PurgeQueueInProgress", 403},
	"OverLimit": {modeled + "OverLimit", 403},
	"AWS.SimpleQueueService.EmptyBatchRequest":            {modeled + "EmptyBatchRequest", 400},
	"AWS.SimpleQueueService.TooManyEntriesInBatchRequest": {modeled + "TooManyEntriesInBatchRequest", 400},
	"AWS.SimpleQueueService.BatchEntryIdsNotDistinct":     {modeled + "BatchEntryIdsNotDistinct", 400},
	"AWS.SimpleQueueService.InvalidBatchEntryId":          {modeled + "InvalidBatchEntryId", 400},
	"AWS.SimpleQueueService.BatchRequestTooLong":          {modeled + "BatchRequestTooLong", 400},
	"AWS.SimpleQueueService.UnsupportedOperation":         {modeled + "UnsupportedOperation", 400},
	"ResourceNotFoundException":                           {modeled + "ResourceNotFoundException", 404},
	"MissingParameter":                                    {generic + "MissingRequiredParameterException", 400},
	"InvalidParameterValue":                               {generic + "InvalidParameterValueException", 400},
	"MalformedInput":                                      {generic + "SerializationException", 400},
	"InvalidAction":                                       {generic + "UnknownOperationException", 400},
	"AccessDenied":                                        {generic + "AccessDeniedException", 403},
}

const (
	noSuchQueue      = "AWS.SimpleQueueService.NonExistentQueue"
	invalidValue     = "InvalidParameterValue"
	missingParameter = "MissingParameter"
	invalidID        = "AWS.SimpleQueueService.InvalidBatchEntryId"
)

// queueMissing is worded differently in the two protocols (AWS recording
// test_non_existent_queue).
var queueMissing = fails(noSuchQueue,
	"The specified queue does not exist.",
	"The specified queue does not exist for this wsdl version.")

func (f failure) String() string { return f.code }

// name returns a unique queue name.
func (s *scene) name() string { return "q-" + strings.ToLower(rand.Text()[:16]) }

// queue creates a queue with attributes given as name and value pairs, and returns its URL.
func (s *scene) queue(attributes ...string) string {
	s.Helper()
	return s.create(s.name(), attributes...)
}

func (s *scene) create(name string, attributes ...string) string {
	s.Helper()
	return s.ok("CreateQueue", createMembers(name, attributes...)).text("QueueUrl")
}

func createMembers(name string, attributes ...string) in {
	members := in{"QueueName": name}
	if len(attributes) > 0 {
		members["Attributes"] = pairs(attributes...)
	}
	return members
}

func pairs(texts ...string) map[string]string {
	m := map[string]string{}
	for i := 0; i < len(texts); i += 2 {
		m[texts[i]] = texts[i+1]
	}
	return m
}

func queueName(url string) string { return url[strings.LastIndexByte(url, '/')+1:] }

// path returns the path of a queue URL.
func path(url string) string {
	i := strings.Index(url, "://")
	return url[i+3+strings.IndexByte(url[i+3:], '/'):]
}

// attributes returns the named queue attributes, or all of them if no names are given.
func (s *scene) attributes(url string, names ...string) map[string]string {
	s.Helper()
	if len(names) == 0 {
		names = []string{"All"}
	}
	return attributesOf(s.ok("GetQueueAttributes", in{"QueueUrl": url, "AttributeNames": names}))
}

// attributesOf returns the Attributes map of a response or a message.
func attributesOf(t tree) map[string]string {
	got := map[string]string{}
	for _, name := range t.names("Attributes") {
		got[name] = t.text("Attributes", name)
	}
	return got
}

// hasAttributes checks a queue's attributes against name and value pairs. The value "-" means absent.
func (s *scene) hasAttributes(url string, want ...string) {
	s.Helper()
	s.has(s.attributes(url), want...)
}

// has checks got against name and value pairs. The value "-" means absent.
func (s *scene) has(got map[string]string, want ...string) {
	s.Helper()
	for i := 0; i < len(want); i += 2 {
		value, ok := got[want[i]]
		if !ok {
			value = "-"
		}
		if value != want[i+1] {
			s.Errorf("%s: got %q, want %q", want[i], value, want[i+1])
		}
	}
}

func (s *scene) set(url string, attributes ...string) {
	s.Helper()
	s.ok("SetQueueAttributes", in{"QueueUrl": url, "Attributes": pairs(attributes...)})
}

// with returns a copy of members with others added.
func (members in) with(others in) in {
	both := maps.Clone(members)
	maps.Copy(both, others)
	return both
}

// send sends a message, with optional extra parameters, and returns the output.
func (s *scene) send(url, body string, more ...in) tree {
	s.Helper()
	members := in{"QueueUrl": url, "MessageBody": body}
	for _, m := range more {
		members = members.with(m)
	}
	out := s.ok("SendMessage", members)
	if got, want := out.text("MD5OfMessageBody"), digest(body); got != want {
		s.Errorf("MD5OfMessageBody: got %s, want %s", got, want)
	}
	if !uuid.MatchString(out.text("MessageId")) {
		s.Errorf("MessageId: got %q, want a UUID", out.text("MessageId"))
	}
	return out
}

var uuid = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$`)

func digest(text string) string {
	sum := md5.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}

// receive returns the messages of one ReceiveMessage.
func (s *scene) receive(url string, more ...in) []tree {
	s.Helper()
	members := in{"QueueUrl": url}
	for _, m := range more {
		members = members.with(m)
	}
	out := s.ok("ReceiveMessage", members)
	if _, present := out["Messages"]; present && len(out.list("Messages")) == 0 {
		s.Errorf("an empty receive has Messages: %v", out)
	}
	messages := out.list("Messages")
	for _, m := range messages {
		if got, want := m.text("MD5OfBody"), digest(m.text("Body")); got != want {
			s.Errorf("MD5OfBody of %.40q: got %s, want %s", m.text("Body"), got, want)
		}
	}
	return messages
}

// one receives exactly one message.
func (s *scene) one(url string, more ...in) tree {
	s.Helper()
	messages := s.receive(url, more...)
	if len(messages) != 1 {
		s.Fatalf("got %d messages, want 1", len(messages))
	}
	return messages[0]
}

// none checks that a receive yields nothing.
func (s *scene) none(url string, more ...in) {
	s.Helper()
	if messages := s.receive(url, more...); len(messages) > 0 {
		s.Errorf("got %d messages (first %.40q), want none", len(messages), messages[0].text("Body"))
	}
}

// bodies checks the bodies of the messages, in order.
func (s *scene) bodies(messages []tree, want ...string) {
	s.Helper()
	var got []string
	for _, m := range messages {
		got = append(got, m.text("Body"))
	}
	if strings.Join(got, "|") != strings.Join(want, "|") {
		s.Errorf("bodies: got %q, want %q", got, want)
	}
}

func (s *scene) delete(url, handle string) {
	s.Helper()
	s.ok("DeleteMessage", in{"QueueUrl": url, "ReceiptHandle": handle})
}

func (s *scene) change(url, handle string, seconds int) {
	s.Helper()
	s.ok("ChangeMessageVisibility", in{"QueueUrl": url, "ReceiptHandle": handle, "VisibilityTimeout": seconds})
}

// counts checks the three ApproximateNumberOfMessages attributes, which are exact in Holdfast.
func (s *scene) counts(url string, visible, inFlight, delayed string) {
	s.Helper()
	s.hasAttributes(url,
		"ApproximateNumberOfMessages", visible,
		"ApproximateNumberOfMessagesNotVisible", inFlight,
		"ApproximateNumberOfMessagesDelayed", delayed)
}

// took checks that f's run time is within the bounds. Callers pass generous upper bounds, because the machine may be
// busy.
func (s *scene) took(f func(), least, most time.Duration) {
	s.Helper()
	start := time.Now()
	f()
	if d := time.Since(start); d < least || d > most {
		s.Errorf("took %v, want %v to %v", d.Round(time.Millisecond), least, most)
	}
}

func handle(m tree) string { return m.text("ReceiptHandle") }

func text(value string) in { return in{"DataType": "String", "StringValue": value} }

func number(value string) in { return in{"DataType": "Number", "StringValue": value} }

func blob(value []byte) in { return in{"DataType": "Binary", "BinaryValue": value} }

// messageAttributes wraps attributes in a MessageAttributes parameter.
func messageAttributes(attributes in) in { return in{"MessageAttributes": attributes} }
