package jepsen_test

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// releasesDir has a directory of recordings for each release, named after the release's commit.
const releasesDir = "testdata/releases"

// The release commit of each state version that supports rolling upgrades.
const (
	version2Release = "0683d0b"
	version3Release = "bd3fd29"
	version4Release = "0ed1598"
	version5Release = "4d6188c2"
)

// predates reports whether commit is a known release older than release. Unknown commits count as newest.
func predates(commit, release string) bool {
	releases := []string{format1Release, version2Release, version3Release, version4Release, version5Release}
	return slices.Contains(releases[:slices.Index(releases, release)], commit)
}

// buildingRelease keeps parallel tests from running a binary that is half written.
var buildingRelease sync.Mutex

// releasedBinary builds the broker at a commit, once per test run. It skips the test if there is no Git history.
func releasedBinary(t *testing.T, commit string) string {
	t.Helper()
	buildingRelease.Lock()
	defer buildingRelease.Unlock()
	executable := filepath.Join(binaries, "holdfast-"+commit)
	if _, err := os.Stat(executable); err == nil {
		return executable
	}
	archive, sources := filepath.Join(t.TempDir(), "sources.zip"), t.TempDir()
	if said, err := exec.CommandContext(t.Context(), "git", "-C", "..", "archive", "-o", archive, commit).CombinedOutput(); err != nil {
		t.Skipf("needs commit %s of the git history: %v: %s", commit, err, said)
	}
	testenv.Must(t, os.CopyFS(sources, openZip(t, archive)))
	// -trimpath allows build cache hits even though the source directory differs each time. Disabling cgo shares the
	// cache with `make build`.
	if code, said := execute(t, "env", "CGO_ENABLED=0", "go", "build", "-C", sources, "-trimpath", "-buildvcs=false", "-ldflags=-w", "-o", executable, "./cmd/holdfast"); code != 0 {
		t.Fatalf("build %s:\n%s", commit, said)
	}
	return executable
}

func openZip(t *testing.T, path string) fs.FS {
	t.Helper()
	archive, err := zip.OpenReader(path)
	testenv.Must(t, err)
	t.Cleanup(func() { archive.Close() })
	return archive
}

// recording holds the responses that a release gave for the data directories that it wrote.
type recording struct {
	Commit    string           `json:"commit"`
	Nodes     int              `json:"nodes"`
	MasterKey string           `json:"master_key,omitempty"` // set if the data directories are encrypted
	Logs      []map[string]int `json:"logs"`                 // for each node, the number of logged commands by kind
	Reads     []exchange       `json:"questions"`            // read-only requests
	Sequel    []exchange       `json:"sequel"`               // writes that reveal state that no read shows
	Listings  []listing        `json:"listings,omitempty"`   // CLI output, for state that only operators see
	Moves     []recordedMove   `json:"moves"`
	Metrics   []exchange       `json:"metrics,omitempty"` // reads of the metric history, which a recovery discards
	Calls     []pendingCall    `json:"calls,omitempty"`
}

// exchange is a request and the release's response to it.
type exchange struct {
	Request request  `json:"request"`
	Answer  response `json:"answer"`
}

// listing is a command line, and what the release printed.
type listing struct {
	Command []string `json:"command"`
	Output  string   `json:"output"`
}

// recordedMove is a move task in progress. Its message bodies are consecutive numbers starting at 0.
type recordedMove struct {
	Handle   string `json:"handle"`
	From     string `json:"from"`
	To       string `json:"to"`
	Messages int    `json:"messages"`
	Moved    int    `json:"moved"` // lower bound on the messages moved so far
}

// path returns the path of the recording (".json") or of its data directories (".zip").
func (r *recording) path(extension string) string {
	if r.MasterKey != "" {
		extension = "-encrypted" + extension
	}
	return filepath.Join(releasesDir, r.Commit, fmt.Sprint("nodes-", r.Nodes, extension))
}

func (r *recording) name() string {
	if r.MasterKey != "" {
		return r.Commit + " encrypted"
	}
	return r.Commit
}

// keyFlags are the flags that any command needs to read the directories.
func (r *recording) keyFlags(t *testing.T) []string {
	t.Helper()
	if r.MasterKey == "" {
		return nil
	}
	return masterKeyFlags(t, filepath.Join(t.TempDir(), "master.key"), r.MasterKey)
}

// allRecordings returns the plain and the encrypted recordings of every release.
func allRecordings(t *testing.T, size int) (all []*recording) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(releasesDir, "*", fmt.Sprint("nodes-", size, "*.json")))
	if err != nil || len(paths) == 0 {
		t.Fatalf("got no recordings of %d nodes: %v", size, err)
	}
	for _, path := range paths {
		r := &recording{}
		readJSON(t, path, r)
		all = append(all, r)
	}
	return all
}

func readRecording(t *testing.T, commit string, size int) *recording {
	t.Helper()
	r := &recording{Commit: commit, Nodes: size}
	readJSON(t, r.path(".json"), r)
	return r
}

// unpack extracts the recorded data directories and returns nodes for them, not yet started.
func (r *recording) unpack(t *testing.T, flags ...string) []*fault.Node {
	t.Helper()
	nodes, directories := newNodes(t, r.Nodes, append(r.keyFlags(t), flags...)...), openZip(t, r.path(".zip"))
	for _, n := range nodes {
		directory, err := fs.Sub(directories, filepath.Base(n.DataDir()))
		testenv.Must(t, err)
		replaceDir(t, n, directory)
	}
	return nodes
}

// fleeting matches the values that may differ between two correct responses to the same request. In XML responses, a
// MessageId belongs to a new publish, so it differs too.
var fleeting = regexp.MustCompile(`(<RequestId>|<MessageId>|"ReceiptHandle":"|"ApproximateNumberOfMessagesMoved":)[^<",}]+`)

// lastingResponse sends a request, and returns the response with the values that vary replaced by 0.
func lastingResponse(t *testing.T, b caller, r request) response {
	t.Helper()
	a, err := b.do(r)
	testenv.Must(t, err)
	a.Body = fleeting.ReplaceAllString(a.Body, "${1}0")
	a.Body = strings.ReplaceAll(a.Body, `,"LogAlarms":[]`, "") // a member that older releases lack
	return a
}

// replay sends the recorded requests round-robin to the nodes, and expects the recorded responses.
func replay(t *testing.T, exchanges []exchange, nodes ...*fault.Node) {
	t.Helper()
	callers := callersOf(nodes...)
	for i, e := range exchanges {
		if got := lastingResponse(t, callers[i%len(callers)], e.Request); got != e.Answer {
			t.Errorf("%v:\n got %v\nwant %v", e.Request, got, e.Answer)
		}
	}
}

// expectResponses replays all recorded reads and CLI listings on each node.
func (r *recording) expectResponses(t *testing.T, nodes []*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		replay(t, r.Reads, n)
		for _, l := range r.Listings {
			if _, got := command(t, n, l.Command...); got != l.Output {
				t.Errorf("%v:\n got %s\nwant %s", l.Command, got, l.Output)
			}
		}
	}
}

func (r *recording) expectMetricHistory(t *testing.T, nodes []*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		replay(t, r.Metrics, n)
	}
}

// expectWhole checks that the nodes have all the recorded data. The check consumes the data, so it works only once.
func (r *recording) expectWhole(t *testing.T, nodes []*fault.Node) {
	t.Helper()
	r.expectResponses(t, nodes)
	replay(t, r.Sequel, nodes...)
	for _, move := range r.Moves {
		move.expectGoesOn(t, nodes[0])
	}
	expectCalls(t, nodes[0], r.Calls)
	awaitEqualStates(t, nodes...)
}

// expectGoesOn waits for the move task to make progress, cancels it, and checks that each message exists once.
func (m recordedMove) expectGoesOn(t *testing.T, n *fault.Node) {
	t.Helper()
	client, b := newClient(t, n), callersOf(n)[0]
	awaitTrue(t, "the next step of the move task", func() bool { return latestTask(t, client, queueARN+m.From).Moved > m.Moved })
	_, err := sqsCall(b, "CancelMessageMoveTask", object{"TaskHandle": m.Handle})
	testenv.Must(t, err)
	left, err := drainQueue(b, m.From)
	testenv.Must(t, err)
	moved, err := drainQueue(b, m.To)
	testenv.Must(t, err)
	if task := latestTask(t, client, queueARN+m.From); len(moved) != task.Moved {
		t.Errorf("%s has %d messages after %+v", m.To, len(moved), task)
	}
	copies := map[string]int{}
	for _, body := range append(left, moved...) {
		copies[body]++
	}
	for i := range m.Messages {
		if got := copies[fmt.Sprint(i)]; got != 1 {
			t.Fatalf("message %d of %s is there %d times", i, m.From, got)
		}
	}
}
