package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/export"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func setQueueAttribute(t *testing.T, s *served, queueURL, name, value string) {
	t.Helper()
	if _, err := s.SQS.SetQueueAttributes(t.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &queueURL, Attributes: map[string]string{name: value}}); err != nil {
		t.Fatal(err)
	}
}

// expectImportedAsExported imports lines into a new broker, and checks that its export matches them.
func expectImportedAsExported(t *testing.T, lines string) (target *served, said string) {
	t.Helper()
	target = serve(t, t.TempDir())
	said = command(t, 0, "import", saveExport(t, lines), "--endpoint", target.API)
	// Abbreviated, because the comparison's regular expression takes seconds over megabytes.
	short := strings.NewReplacer(strings.Repeat(`\\u0001`, 1024), "<1024 controls>", strings.Repeat("x", 1024), "<1024 x>")
	expectSameContent(t, short.Replace(exported(t, 0, "--admin", target.Admin)), short.Replace(lines))
	return target, said
}

// subscribedQueue creates a topic and a queue with the same name, and subscribes the queue to the topic.
func subscribedQueue(t *testing.T, s *served, name string, raw bool) (topicARN, queueURL string) {
	topicARN = "arn:aws:sns:us-east-1:000000000000:" + name
	queueURL = createQueue(t, s, name, map[string]string{
		"Policy": `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage","Resource":"` + testQueueARN(name) + `"}]}`,
	})
	snsCall(t, s, "CreateTopic", "Name", name, "Attributes.entry.1.key", "MaximumMessageSize", "Attributes.entry.1.value", "1048576")
	snsCall(t, s, "Subscribe", "TopicArn", topicARN, "Protocol", "sqs", "Endpoint", testQueueARN(name),
		"Attributes.entry.1.key", "RawMessageDelivery", "Attributes.entry.1.value", fmt.Sprint(raw))
	return topicARN, queueURL
}

func publishedAttribute(n int, name, dataType, value string) []string {
	entry := fmt.Sprintf("MessageAttributes.entry.%d.", n)
	return []string{entry + "Name", name, entry + "Value.DataType", dataType, entry + "Value.StringValue", value}
}

func TestImportTakesEveryMessageOfATopic(t *testing.T) {
	t.Parallel()
	source := serve(t, t.TempDir())
	size := testenv.Size(t, 200<<10, 1<<20, 1<<20) // JSON escaping (six bytes per character) takes this over the SendMessage limit
	var eleven []string
	for n := range 11 {
		eleven = append(eleven, publishedAttribute(n+1, fmt.Sprint("a", n), "String", "v")...)
	}
	cases := []struct {
		name, message string
		raw           bool
		attributes    []string
	}{
		{"reserved-name", "m", true, publishedAttribute(1, "AWS.SNS.SMS.SenderID", "String", "shop")},
		{"amazon-name", "m", true, publishedAttribute(1, "amazon.x", "String", "v")},
		{"huge-number", "m", true, publishedAttribute(1, "n", "Number", "1e200")},
		{"tiny-number", "m", true, publishedAttribute(1, "n", "Number", "1e-200")},
		{"long-number", "m", true, publishedAttribute(1, "n", "Number", strings.Repeat("1", 39))},
		{"long-type", "m", true, publishedAttribute(1, "s", "String."+strings.Repeat("t", 300), "v")},
		{"array", "m", true, publishedAttribute(1, "s", "String.Array", `["a",1]`)},
		{"eleven-attributes", "m", false, eleven},
		{"forbidden-characters", "\x00\x1b\uffff\u2028", false, nil},
		{"largest-raw", strings.Repeat("x", 1<<20), true, nil},
		{"largest-envelope", strings.Repeat("\x01", size), false, nil},
	}
	for _, tt := range cases {
		topic, queue := subscribedQueue(t, source, tt.name, tt.raw)
		send(t, source, queue, "before")
		snsCall(t, source, "Publish", append([]string{"TopicArn", topic, "Message", tt.message}, tt.attributes...)...)
		send(t, source, queue, "after")
	}
	lines := exported(t, 0, "--admin", source.Admin)
	testenv.Contains(t, lines[strings.LastIndex(lines, "{"):], fmt.Sprintf(`"messages":%d,`, 3*len(cases)))
	target, _ := expectImportedAsExported(t, lines)
	if got := receive(t, target, target.API+"/000000000000/largest-envelope", 3); len(got) != 3 || len(*got[1].Body) < 6*size {
		t.Errorf("got %d messages, want three with the envelope in the middle", len(got))
	}
}

func TestImportTakesWhatLaterChangesLeftBehind(t *testing.T) {
	t.Parallel()
	source := serve(t, t.TempDir())
	gone := createQueue(t, source, "gone", nil)
	createQueue(t, source, "dangling", map[string]string{"RedrivePolicy": `{"deadLetterTargetArn":"` + testQueueARN("gone") + `","maxReceiveCount":1}`})
	if _, err := source.SQS.DeleteQueue(t.Context(), &sqs.DeleteQueueInput{QueueUrl: &gone}); err != nil {
		t.Fatal(err)
	}
	snsCall(t, source, "CreateTopic", "Name", "orders")
	snsCall(t, source, "RemovePermission", "TopicArn", testTopicARN, "Label", "__default_statement_ID")
	lines := exported(t, 0, "--admin", source.Admin)
	testenv.Contains(t, lines, `\"Statement\":[]`)
	target, said := expectImportedAsExported(t, lines)
	testenv.Contains(t, said, "imported although the API normally rejects it: line 2: RedrivePolicy", "does not exist")

	// The policy works again once its dead-letter queue exists.
	gone, dangling := createQueue(t, target, "gone", nil), target.API+"/000000000000/dangling"
	setQueueAttribute(t, target, dangling, "VisibilityTimeout", "0")
	send(t, target, dangling, "poison")
	for range 2 {
		if _, err := target.SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &dangling}); err != nil {
			t.Fatal(err)
		}
	}
	if got := receive(t, target, gone, 1); len(got) != 1 {
		t.Errorf("got %d dead letters, want 1", len(got))
	}
}

func TestImportTakesWhatTheAPINoLongerDoes(t *testing.T) {
	t.Parallel()
	const (
		queue        = `{"type":"queue","account":"000000000000","queue":"%s","attributes":{%s}}`
		topic        = `{"type":"topic","account":"000000000000","topic":"%s",%s}`
		subscription = `{"type":"subscription","account":"000000000000","topic":"tagged","owner":"%s","protocol":"sqs","endpoint":"%s",%s}`
	)
	policy := func(statements string) string { return fmt.Sprintf(`"Policy":%q`, `{"Statement":[`+statements+`]}`) }
	const publish = `{"Effect":"Allow","Principal":"*","Action":"sns:Publish"}`
	lines := exportHead
	var want []string
	for _, tt := range []struct {
		format string
		args   []any // format arguments; the last must reappear in the next export
	}{
		{queue, []any{"no-resource", policy(`{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage"}`)}},
		{queue, []any{"unknown-action", policy(`{"Effect":"Allow","Principal":"*","Action":"sqs:Send","Resource":"*"}`)}},
		{topic, []any{"tagged", `"tags":{"teams":"red,blue"}`}},
		{topic, []any{"same-sid", `"attributes":{` + policy(publish+","+publish) + `}`}},
		{subscription, []any{"000000000000", testQueueARN("blank "), `"attributes":{"RawMessageDelivery":"true"}`}},
		{subscription, []any{"000000000000", testQueueARN("q"), fmt.Sprintf(`"attributes":{"RawMessageDelivery":"false","RedrivePolicy":%q}`, redrivePolicy("dead "))}},
		{subscription, []any{"111111111111", "arn:aws:sqs:us-east-1:111111111111:revoked", `"attributes":{"RawMessageDelivery":"false"}`}},
	} {
		lines += fmt.Sprintf(tt.format, tt.args...) + "\n"
		want = append(want, tt.args[len(tt.args)-1].(string))
	}
	// This queue's size limit was lowered after its message was sent, and the queue already exists in the target.
	lines += strings.Replace(queueLines("lowered", strings.Repeat("x", 2000)), "{}", `{"MaximumMessageSize":"1024"}`, 1)
	target := serve(t, t.TempDir())
	createQueue(t, target, "lowered", map[string]string{"MaximumMessageSize": "1024"})
	command(t, 0, "import", saveExport(t, lines+exportEnd), "--endpoint", target.API)
	testenv.Contains(t, exported(t, 0, "--admin", target.Admin), append(want, `"messages":1,"topics":2,"subscriptions":3`)...)
}

func TestOnlyAnImportMaySendWhatATopicCanDeliver(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	queue := createQueue(t, s, "q", nil)
	for _, tt := range []struct {
		header, name, dataType, value, want string
	}{
		{"", "AWS.x", "String", "v", "<BatchResultErrorEntry>"},
		{"true", "AWS.x", "String", "v", "<MessageId>"},
		{"true", "AWS.x", "String", "\x00", "<BatchResultErrorEntry>"},
		{"true", "AWS.x", "Binary", "v", "<BatchResultErrorEntry>"},
		{"true", "a b", "String", "v", "<BatchResultErrorEntry>"},
		{"true", "n", "Number", "many", "<BatchResultErrorEntry>"},
	} {
		const entry = "SendMessageBatchRequestEntry.1."
		form := url.Values{
			"Action": {"SendMessageBatch"}, entry + "Id": {"1"}, entry + "MessageBody": {"m"}, entry + "MessageAttribute.1.Name": {tt.name},
			entry + "MessageAttribute.1.Value.DataType": {tt.dataType}, entry + "MessageAttribute.1.Value.StringValue": {tt.value},
		}
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, queue, strings.NewReader(form.Encode()))
		request.Header.Set(export.ImportHeader, tt.header)
		resp, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		var response strings.Builder
		resp.Write(&response)
		testenv.Contains(t, response.String(), tt.want)
	}
}

func TestImportNeedsPermissionsToExceedTheAPI(t *testing.T) {
	directory := withoutCredentials(t)
	file := filepath.Join(directory, "identities.json")
	clitest.WriteFile(t, filepath.Join(directory, "secret"), "a secret of the test\n")
	clitest.WriteFile(t, file, `{"accounts":[{"id":"000000000000",
"policies":{"limited":{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sqs:*","Resource":"*"},
{"Effect":"Deny","Action":"sqs:SetQueueAttributes","Resource":"arn:aws:sqs:*:*:fixed"},
{"Effect":"Deny","Action":"sqs:CreateQueue","Resource":"arn:aws:sqs:*:*:foreign"}]}},
"users":[{"name":"ann","attach":["limited"],"keys":[{"id":"ann","secret_file":"secret"}]}]}]}`)
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--identities", file)...)
	t.Setenv("AWS_ACCESS_KEY_ID", "ann")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "a secret of the test")
	dangling := func(name, target string) string {
		policy := `{"deadLetterTargetArn":"` + testQueueARN(target) + `","maxReceiveCount":1}`
		return strings.Replace(queueLines(name), "{}", fmt.Sprintf(`{"RedrivePolicy":%q}`, policy), 1)
	}
	reserved := func(name string) string {
		return strings.Replace(queueLines(name, "m"), `"body"`, `"attributes":{"AWS.x":{"type":"String","value":"v"}},"body"`, 1)
	}
	const pattern = `{"Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::*:user/*"},"Action":"sqs:SendMessage","Resource":"*"}]}`
	wildcard := strings.Replace(queueLines("c"), "{}", fmt.Sprintf(`{"Policy":%q}`, pattern), 1)
	for _, tt := range []struct {
		lines string
		code  int
		want  string
	}{
		{wildcard, cmdutil.ExitNo, "rejected: line 2: Policy"},
		{queueLines("fixed", "ordinary"), 0, "messages: 1,"},
		{reserved("fixed"), cmdutil.ExitNo, "sqs:setqueueattributes"},
		{reserved("own"), 0, "messages: 1,"},
		{dangling("a", "foreign"), cmdutil.ExitNo, "rejected: line 2: RedrivePolicy"},
		{dangling("b", "gone"), 0, "imported although the API normally rejects it"},
	} {
		testenv.Contains(t, command(t, tt.code, "import", saveExport(t, exportHead+tt.lines+exportEnd), "--endpoint", s.API), tt.want)
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testRootSecret)
	byRoot := saveExport(t, exportHead+strings.Replace(wildcard, `"c"`, `"d"`, 1)+exportEnd)
	testenv.Contains(t, command(t, 0, "import", byRoot, "--endpoint", s.API), "imported although the API normally rejects it")
}
