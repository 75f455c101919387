package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/datacmd"
)

// writeLog returns a data directory whose log has a send, a receive, a delete, and a rejected attempt to re-create the
// queue.
func writeLog(t *testing.T) (data string) {
	t.Helper()
	data = t.TempDir()
	s := serve(t, data)
	queue := createQueue(t, s, "orders", nil)
	send(t, s, queue, "apple")
	m := receive(t, s, queue, 1)[0]
	if _, err := s.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: m.ReceiptHandle}); err != nil {
		t.Fatal(err)
	}
	other := map[string]string{"DelaySeconds": "1"}
	if _, err := s.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("orders"), Attributes: other}); err == nil {
		t.Fatal("the same queue with other attributes: got no error")
	}
	if code := s.stop(); code != 0 {
		t.Fatalf("stop: got exit %d, want 0", code)
	}
	return data
}

func TestDump(t *testing.T) {
	t.Parallel()
	data := writeLog(t)
	before, _ := os.ReadFile(filepath.Join(data, "stable.db"))
	got := dump(t, data)
	if after, _ := os.ReadFile(filepath.Join(data, "stable.db")); len(after) == 0 || !bytes.Equal(before, after) {
		t.Error("the dump has changed stable.db")
	}
	want := []struct{ kind, queue, result string }{
		{"CreateQueue", "orders", "ok"},
		{"SendMessageBatch", "orders", "ok"},
		{"ReceiveMessage", "orders", "ok, 1 received"},
		{"DeleteMessageBatch", "orders", "ok"},
		{"CreateQueue", "orders", "QueueNameExists: A queue already exists"},
	}
	i := 0
	for _, line := range got {
		if i < len(want) && line.Kind == want[i].kind && line.Queue == want[i].queue && strings.HasPrefix(line.Result, want[i].result) {
			i++
		}
	}
	if i < len(want) {
		t.Errorf("got %+v, want among them, in this order, %+v", got, want[i])
	}

	received := got[slices.IndexFunc(got, func(line datacmd.DumpLine) bool { return line.Kind == "ReceiveMessage" })]
	only := dump(t, data, "--from", fmt.Sprint(received.Index), "--to", fmt.Sprint(received.Index))
	if len(only) != 1 || !reflect.DeepEqual(only[0], received) {
		t.Errorf("--from and --to one entry: got %+v, want %+v", only, received)
	}
}

// The dump has no results for entries that a snapshot covers, but has results for later entries.
func TestDumpAfterSnapshot(t *testing.T) {
	t.Parallel()
	const every = 20 // snapshot interval in entries; the test writes fewer than twice this, so exactly one is taken
	data := t.TempDir()
	s := serve(t, data, "--test-mode", "--test-snapshot-entries", strconv.Itoa(every))
	queue := createQueue(t, s, "orders", nil)
	for range every {
		send(t, s, queue, "apple")
	}
	snapshot := waitForGroup(t, s, "a snapshot", func(g admin.Group) bool { return g.Snapshot > 0 }).Snapshot
	send(t, s, queue, "berry")
	s.stop()
	results := map[string]int{} // counts the sends by their result
	for _, line := range dump(t, data) {
		if line.Kind != "SendMessageBatch" {
			continue
		}
		results[line.Result]++
		if line.Index > snapshot && line.Result != "ok" {
			t.Errorf("entry %d, snapshot at %d: got result %q, want ok", line.Index, snapshot, line.Result)
		}
		if line.Index < snapshot && line.Result != "" {
			t.Errorf("entry %d, snapshot at %d: got result %q, want none", line.Index, snapshot, line.Result)
		}
	}
	if results[""] == 0 || results["ok"] == 0 {
		t.Errorf("got results %v, want sends before the snapshot and after it", results)
	}
}

// A dump of a running node's directory shows no results and modifies nothing.
func TestDumpOfRunningNode(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := serve(t, data)
	createQueue(t, s, "orders", nil)
	for _, line := range dump(t, data) {
		if line.Result != "" {
			t.Errorf("got result %q, want none", line.Result)
		}
	}
	createQueue(t, s, "more-orders", nil)
}

func TestVerify(t *testing.T) {
	t.Parallel()
	data := writeLog(t)
	if got := command(t, 0, "wal", "verify", data); !strings.Contains(got, "intact") {
		t.Errorf("got %q, want intact", got)
	}
	stray := t.TempDir()
	clitest.WriteFile(t, filepath.Join(stray, "photo.jpg"), "x")
	for _, args := range [][]string{
		{"wal", "verify", stray},
		{"wal", "dump", stray},
		{"queue", "trace", "--data", stray, "5fea7756-0ea4-451a-a703-a558b933e274"},
	} {
		if got, want := command(t, cmdutil.ExitNo, args...), "holdfast: "+stray+": not a Holdfast data directory\n"; got != want {
			t.Errorf("%v: got %q, want %q", args, got, want)
		}
	}
	flipBit(t, data)
	var report datacmd.WALReport
	if err := json.Unmarshal([]byte(command(t, cmdutil.ExitNo, "wal", "verify", data, "--json")), &report); err != nil {
		t.Fatal(err)
	}
	if report.OK || len(report.Problems) != 1 {
		t.Errorf("got %+v, want a problem", report)
	}
	command(t, cmdutil.ExitNo, "wal", "dump", data)
	command(t, cmdutil.ExitNo, "wal", "verify", filepath.Join(data, "none"))

	out := command(t, 3, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0")
	if !strings.Contains(out, "corrupt") {
		t.Errorf("serve: got %q, want a word about corruption", out)
	}
}

// The verify command detects the same damage that prevents a node from starting, and reports it in the same words.
func TestVerifyFindsWhatServeRefuses(t *testing.T) {
	t.Parallel()
	healthy := writeLog(t)
	remove := func(names ...string) func(t *testing.T, data string) {
		return func(t *testing.T, data string) {
			for _, name := range names {
				paths, err := filepath.Glob(filepath.Join(data, name))
				if err != nil || len(paths) == 0 {
					t.Fatalf("find %s: got %v (%v)", name, paths, err)
				}
				for _, path := range paths {
					if err := os.RemoveAll(path); err != nil {
						t.Fatal(err)
					}
				}
			}
		}
	}
	write := func(name, content string) func(t *testing.T, data string) {
		return func(t *testing.T, data string) { clitest.WriteFile(t, filepath.Join(data, name), content) }
	}
	for _, test := range []struct {
		name   string
		damage func(t *testing.T, data string)
		code   int
		words  string
	}{
		{"log removed", remove("wal"), cluster.ExitCorrupt, "but has no log and no snapshots; do not change or delete this directory"},
		{"files of the log removed", remove("wal/0*"), cluster.ExitCorrupt, "but has no log and no snapshots; do not change or delete this directory"},
		{"stable store removed", remove("stable.db"), cluster.ExitCorrupt, "but stable.db is missing or empty"},
		{"stable store emptied", write("stable.db", ""), cluster.ExitCorrupt, "but stable.db is missing or empty"},
		{"identity removed", remove("node.json"), cluster.ExitIdentity, "wrong data directory: there is data in wal, but no node.json"},
		{"identity cut", write("node.json", "{"), cluster.ExitIdentity, "decode node.json: wrong data directory"},
		{"identity incomplete", write("node.json", `{"format":1,"name":"n1"}`), cluster.ExitIdentity, "node.json is incomplete"},
	} {
		t.Run(test.name, func(t *testing.T) {
			data := filepath.Join(t.TempDir(), "data")
			if err := os.CopyFS(data, os.DirFS(healthy)); err != nil {
				t.Fatal(err)
			}
			test.damage(t, data)
			got := command(t, cmdutil.ExitNo, "wal", "verify", data)
			if !strings.Contains(got, test.words) || !strings.Contains(got, "damaged") {
				t.Errorf("verify: got %q, want damage and %q", got, test.words)
			}
			got = command(t, test.code, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0")
			if !strings.Contains(got, test.words) {
				t.Errorf("serve: got %q, want %q", got, test.words)
			}
			if strings.Contains(got, "other members") {
				t.Errorf("serve alone: got %q, want no word of others", got)
			}
		})
	}
}

// flipBit damages the middle of the first segment of the log.
func flipBit(t *testing.T, data string) {
	t.Helper()
	segments, err := filepath.Glob(filepath.Join(data, "wal", "[0-9]*"))
	if err != nil || len(segments) == 0 {
		t.Fatalf("find segments: got %v (%v)", segments, err)
	}
	content, err := os.ReadFile(segments[0])
	if err != nil {
		t.Fatal(err)
	}
	content[len(content)/2] ^= 4
	clitest.WriteFile(t, segments[0], string(content))
}

func dump(t *testing.T, data string, args ...string) []datacmd.DumpLine {
	t.Helper()
	var lines []datacmd.DumpLine
	for text := range strings.Lines(command(t, 0, append([]string{"wal", "dump", data}, args...)...)) {
		var line datacmd.DumpLine
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		lines = append(lines, line)
	}
	if len(lines) == 0 {
		t.Fatal("got no lines")
	}
	return lines
}
