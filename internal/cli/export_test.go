package cli

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// exported runs "holdfast export" and returns the contents of the exported file.
func exported(t *testing.T, code int, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "all.jsonl")
	command(t, code, append([]string{"export", "--output", path}, args...)...)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// notCarried matches the records and fields that an import does not preserve, according to docs/export.md.
var notCarried = regexp.MustCompile(`(?m)^\{"type":"(export|omitted|end)".*\n|^.*"protocol":"(http|email).*\n|` +
	`"(message_id|state|sent_ms|available_ms|receive_count|moved_from|sender_id|deduplication_id)":[^,]*,`)

func expectSameContent(t *testing.T, got, want string) {
	t.Helper()
	gotLines, wantLines := strings.Split(notCarried.ReplaceAllString(got, ""), "\n"), strings.Split(notCarried.ReplaceAllString(want, ""), "\n")
	for i := range min(len(gotLines), len(wantLines)) { // both end with an empty line, so a length mismatch is also caught
		if gotLines[i] != wantLines[i] {
			t.Fatalf("record %d:\n got %.900s\nwant %.900s", i+1, gotLines[i], wantLines[i])
		}
	}
}

func TestExportRoundTrip(t *testing.T) {
	t.Parallel()
	source := serve(t, t.TempDir())
	policy := `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage","Resource":"` + testQueueARN("a") + `"}]}`
	dead := createQueue(t, source, "dead", nil)
	work := createQueue(t, source, "a", map[string]string{
		"VisibilityTimeout": "600", "Policy": policy, "RedrivePolicy": `{"deadLetterTargetArn":"` + testQueueARN("dead") + `","maxReceiveCount":3}`,
	})
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(source.SQS.TagQueue(t.Context(), &sqs.TagQueueInput{QueueUrl: &work, Tags: map[string]string{"team": "blue"}}))
	send(t, source, work, "in flight <é>\r\n")
	receive(t, source, work, 1)
	must(source.SQS.SendMessage(t.Context(), &sqs.SendMessageInput{
		QueueUrl: &work, MessageBody: new("later"), DelaySeconds: 900, MessageGroupId: new("tenant"),
		MessageAttributes: map[string]types.MessageAttributeValue{
			"b": {DataType: new("Binary.raw"), BinaryValue: []byte{0, 255}}, "n": {DataType: new("Number"), StringValue: new("7")},
		},
		MessageSystemAttributes: map[string]types.MessageSystemAttributeValue{
			"AWSTraceHeader": {DataType: new("String"), StringValue: new("Root=1-5759e988-bd862e3fe1be46a994272793")},
		},
	}))
	send(t, source, dead, strings.Repeat("x", 2000))
	must(source.SQS.SetQueueAttributes(t.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &dead, Attributes: map[string]string{
		"MaximumMessageSize": "1024", "DelaySeconds": "900", "RedriveAllowPolicy": `{"redrivePermission":"denyAll"}`,
	}}))
	fifo := createQueue(t, source, "f.fifo", map[string]string{"FifoQueue": "true", "ContentBasedDeduplication": "true"})
	for i := range 12 {
		sendFIFO(t, source, fifo, fmt.Sprint("g", i%3), fmt.Sprint(i), fmt.Sprint("body", i/6))
	}
	receive(t, source, fifo, 2)
	snsCall(t, source, "CreateTopic", "Name", "orders", "Tags.member.1.Key", "team", "Tags.member.1.Value", "red")
	snsCall(t, source, "AddPermission", "TopicArn", testTopicARN, "Label", "guest", "AWSAccountId.member.1", "999999999999", "ActionName.member.1", "Publish")
	snsCall(t, source, "Subscribe", "TopicArn", testTopicARN, "Protocol", "sqs", "Endpoint", testQueueARN("a"),
		"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", redrivePolicy("dead"),
		"Attributes.entry.2.key", "RawMessageDelivery", "Attributes.entry.2.value", "true")
	snsCall(t, source, "Publish", "TopicArn", testTopicARN, "Message", "published")
	hook := httptest.NewServer(http.NotFoundHandler())
	defer hook.Close()
	snsCall(t, source, "Subscribe", "TopicArn", testTopicARN, "Protocol", "http", "Endpoint", hook.URL)

	lines := exported(t, 0, "--admin", source.Admin)
	testenv.Contains(t, lines, `"state":"inflight"`, `"base64":"AP8="`, `"value":"7"`, "Root=1-", `"group_id":"tenant"`, `"team":"blue"`, `"team":"red"`,
		"guest", "denyAll", `"RawMessageDelivery":"true"`, `"body":"published"`, "unconfirmed subscriptions: 1",
		`"queues":3,"messages":16,"topics":1,"subscriptions":1`)
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", source.data), "a running node is using", "--admin")
	source.stop()
	expectSameContent(t, exported(t, 0, source.data), lines)

	target := serve(t, t.TempDir(), "--region", "eu-west-1", "--account", "123456789012")
	command(t, 0, "import", saveExport(t, lines), "--endpoint", target.API)
	got := exported(t, 0, "--admin", target.Admin)
	expectSameContent(t, got, strings.NewReplacer("us-east-1", "eu-west-1", "000000000000", "123456789012").Replace(lines))
	if delayed := regexp.MustCompile(`"state":"delayed".*`).FindAllString(got, -1); len(delayed) != 1 || !strings.Contains(delayed[0], "later") {
		t.Errorf("got delayed %.200q, want the one that was", delayed)
	}
}

// releasedDirs unpacks an archive of data directories written by an earlier release.
func releasedDirs(t *testing.T, archive string) []string {
	t.Helper()
	packed, err := zip.OpenReader("../../jepsen/testdata/releases/" + archive + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, packed); err != nil {
		t.Fatal(err)
	}
	directories, _ := filepath.Glob(filepath.Join(dir, "n?"))
	return directories
}

// contentsOf returns the contents of everything under dir, keyed by path.
func contentsOf(dir string) map[string]string {
	all := map[string]string{}
	filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		data, _ := os.ReadFile(path) // a directory yields no data
		all[path] = string(data)
		return nil
	})
	return all
}

func TestExportOfReleasedDirectories(t *testing.T) {
	t.Parallel()
	for _, archive := range []string{
		"c823ed7/nodes-1", "c823ed7/nodes-3", "0683d0b/nodes-1", "0683d0b/nodes-3", "bd3fd29/nodes-1", "0ed1598/nodes-1", "4d6188c2/nodes-1",
	} {
		t.Run(archive, func(t *testing.T) {
			dir := releasedDirs(t, archive)[0]
			clitest.WriteFile(t, filepath.Join(dir, "segments", "00000000000000000009-99.seg"), "a start would remove this")
			before := contentsOf(dir)
			lines := exported(t, 0, dir)
			if !maps.Equal(contentsOf(dir), before) {
				t.Error("the directory was changed")
			}
			testenv.Contains(t, lines, `"type":"message"`, `"type":"subscription"`)
			if strings.HasSuffix(archive, "-3") {
				return
			}
			// Drop the non-SQS subscriptions, so that the test does not call the external endpoints in the recording.
			lines = strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(lines)), func(line string) bool {
				return strings.HasPrefix(line, `{"type":"subscription"`) && !strings.Contains(line, `"protocol":"sqs"`)
			}), "")
			target := serve(t, t.TempDir())
			command(t, 0, "import", saveExport(t, lines), "--endpoint", target.API)
			expectSameContent(t, exported(t, 0, "--admin", target.Admin), lines)
		})
	}
}

func TestExportTellsDamage(t *testing.T) {
	dir := releasedDirs(t, "c823ed7/nodes-1")[0]
	count := func(lines string) int { return strings.Count(lines, `{"type":"message"`) }
	sound := count(exported(t, 0, dir))
	flip := func(name string, percent int) {
		data, _ := os.ReadFile(filepath.Join(dir, name))
		data[len(bytes.TrimRight(data, "\x00"))*percent/100] ^= 1
		clitest.WriteFile(t, filepath.Join(dir, name), string(data))
	}
	flip("segments/00000000000000000002-1.seg", 50)
	if got := count(exported(t, cmdutil.ExitNo, dir)); got != sound-1 {
		t.Errorf("got %d messages, want all %d but one", got, sound)
	}
	flip("wal/00000000000000000001", 90)
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", dir), "damaged: queue ", "damaged body", "damaged: all that happened after entry", `"damaged":2}`)
}

func TestExportSalvagesASegmentThatCannotBeOpened(t *testing.T) {
	t.Parallel()
	count := func(lines, kind string) int { return strings.Count(lines, `{"type":"`+kind+`"`) }
	intact := count(exported(t, 0, releasedDirs(t, "c823ed7/nodes-1")[0]), "message")
	lost := map[string]int{}
	for name, c := range map[string]struct {
		damage func(path string, size int64) error
		exit   int
	}{
		"footer cut off": {func(path string, size int64) error { return os.Truncate(path, size-1) }, 0},
		"half":           {func(path string, size int64) error { return os.Truncate(path, size/2) }, cmdutil.ExitNo},
		"missing":        {func(path string, _ int64) error { return os.Remove(path) }, cmdutil.ExitNo},
	} {
		dir := releasedDirs(t, "c823ed7/nodes-1")[0]
		path := filepath.Join(dir, "segments", "00000000000000000002-1.seg")
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.damage(path, info.Size()); err != nil {
			t.Fatal(err)
		}
		lines := exported(t, c.exit, dir)
		if lost[name] = count(lines, "damaged"); count(lines, "message")+lost[name] != intact {
			t.Errorf("%s: got %d messages and %d damaged lines, want %d in total", name, count(lines, "message"), lost[name], intact)
		}
	}
	if lost["footer cut off"] != 0 || lost["half"] == 0 || lost["half"] >= lost["missing"] {
		t.Errorf("got the losses %v, want none without the footer, and more without the file than without its half", lost)
	}
}

func TestExportRejectsASegmentOfAnotherDirectory(t *testing.T) {
	t.Parallel()
	dir := releasedDirs(t, "c823ed7/nodes-1")[0]
	others, _ := filepath.Glob(filepath.Join(releasedDirs(t, "0683d0b/nodes-1")[0], "segments", "*.seg"))
	if err := os.Rename(others[0], filepath.Join(dir, "segments", "00000000000000000002-1.seg")); err != nil {
		t.Fatal(err)
	}
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", dir), "00000000000000000002-1.seg", "belongs to another data directory")
}

func TestExportThatFailsLeavesNoFile(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, exportHead) }))
	defer node.Close()
	path := filepath.Join(t.TempDir(), "all.jsonl")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", t.TempDir(), "-o", path), "not a Holdfast data directory")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", "--admin", node.URL, "-o", path), "truncated")
	testenv.Contains(t, command(t, cmdutil.ExitUsage, "export", "--admin", node.URL, path), "not both")
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want no file", err)
	}
	clitest.WriteFile(t, path, "mine")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "export", "--admin", node.URL, "-o", path), "file exists")
	testenv.Contains(t, contentsOf(path)[path], "mine")
}
