package jepsen_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// expectRecover runs `holdfast recover`, which must exit with code and print words.
func expectRecover(t *testing.T, code int, words string, args ...string) {
	t.Helper()
	if got, said := execute(t, binary, append([]string{"recover"}, args...)...); got != code || !strings.Contains(said, words) {
		t.Fatalf("recover %q: got exit %d, want %d and %q:\n%s", args, got, code, words, said)
	}
}

// newSurvivor returns a standalone node that uses a cluster member's data directory.
func newSurvivor(t *testing.T, member *fault.Node) *fault.Node {
	t.Helper()
	return newNode(t, member.DataDir(), "--node", filepath.Base(member.DataDir()), "--expect-data")
}

// The most complete directory is that of a follower, which may have been killed before learning of the last commit.
func TestClusterRecoversFromItsBestDirectory(t *testing.T) {
	requireAll(t)
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", "20")
	client := c.client(c.leader())
	q := createQueue(t, client, "q", "3600")
	send(t, client, q, "leased")
	leased := receive(t, client, q, 1, 0)[0]
	var sent []string
	sendSome := func(count int) {
		for range count {
			sent = append(sent, fmt.Sprintf("message %03d", len(sent)))
			send(t, client, q, sent[len(sent)-1])
		}
	}
	sendSome(30)
	awaitTrue(t, "snapshots", func() bool { return haveSnapshots(t, 1, c.Nodes()...) })
	lost := c.leader()
	best, older := c.Others(lost)[0], c.Others(lost)[1]
	before := c.status(best).ClusterID
	c.kill(older)
	expectRecover(t, 1, "a node is running", older.DataDir(), best.DataDir())
	client = c.client(lost)
	sendSome(5)
	testenv.Must(t, c.Kill())
	replaceDir(t, lost, os.DirFS(t.TempDir()))

	bestData, olderData := storedData(t, best), storedData(t, older)
	foreign := readRecording(t, format1Release, 3).unpack(t)[0]
	expectRecover(t, 1, "is not the newest", older.DataDir(), best.DataDir())
	expectRecover(t, 1, "only directories of the same cluster", best.DataDir(), foreign.DataDir())
	expectRecover(t, 1, "contains no cluster data", lost.DataDir())
	expectRecover(t, 1, "no such file", best.DataDir(), older.DataDir()+"-misspelt")
	expectRecover(t, 0, "May be missing", "--dry-run", best.DataDir())
	expectRecover(t, 0, `"outcome":"possible"`, "--dry-run", "--json", best.DataDir())
	expectStoredData(t, best, bestData)

	expectRecover(t, 0, "No acknowledged write is missing", best.DataDir(), older.DataDir(), lost.DataDir())
	expectRecover(t, 0, "already a single-node cluster", best.DataDir())
	expectRecover(t, 1, "if it was already recovered", older.DataDir(), best.DataDir())
	expectStoredData(t, older, olderData)

	survivor := newSurvivor(t, best)
	startAs(t, binary, survivor)
	if status(t, survivor).ClusterID == before {
		t.Error("the cluster has its old id")
	}
	b := callersOf(survivor)[0]
	got, err := drainQueue(b, "q")
	if slices.Sort(got); err != nil || !slices.Equal(got, sent) {
		t.Errorf("got %q, %v, want %q", got, err, sent)
	}
	_, err = sqsCall(b, "ChangeMessageVisibility", object{"QueueUrl": "q", "ReceiptHandle": leased.Handle, "VisibilityTimeout": 0})
	testenv.Must(t, err)
	if got, err := drainQueue(b, "q"); err != nil || !slices.Equal(got, []string{"leased"}) {
		t.Errorf("got %q, %v, want the message whose lease was ended by its old handle", got, err)
	}
}

// Data written by each earlier release is fully recovered, even if the first recovery attempts are killed.
func TestClusterOfAReleaseRecovers(t *testing.T) {
	requireAll(t)
	releases, err := os.ReadDir(releasesDir)
	testenv.Must(t, err)
	for _, release := range releases {
		t.Run(release.Name(), func(t *testing.T) {
			r := readRecording(t, release.Name(), 3)
			members := r.unpack(t)
			newest := slices.IndexFunc(members, func(n *fault.Node) bool {
				code, _ := execute(t, binary, "recover", "--dry-run", n.DataDir(), members[0].DataDir(), members[1].DataDir(), members[2].DataDir())
				return code == 0
			})
			if newest < 0 {
				t.Fatal("each directory is refused")
			}
			best := members[newest]
			for _, file := range []string{"unfinished", "snapshots", "wal", "node.json"} {
				if killRecover(t, best.DataDir(), file) {
					expectEndAs(t, binary, best, 7, "holdfast recover has not finished")
				}
			}
			expectRecover(t, 0, "holdfast serve", best.DataDir())
			expectSound(t, binary, best)
			survivor := newSurvivor(t, best)
			startAs(t, binary, survivor)
			r.expectWhole(t, []*fault.Node{survivor})
		})
	}
}

// killRecover kills `holdfast recover` as soon as it modifies file in dir, and reports whether that left the recovery
// unfinished.
func killRecover(t *testing.T, dir, file string) bool {
	t.Helper()
	changed := func(file string) (at time.Time) {
		if info, err := os.Stat(filepath.Join(dir, file)); err == nil {
			at = info.ModTime()
		}
		return at
	}
	before, process := changed(file), exec.CommandContext(t.Context(), binary, "recover", dir)
	testenv.Must(t, process.Start())
	ended := make(chan error, 1)
	go func() { ended <- process.Wait() }()
	for len(ended) == 0 && changed(file).Equal(before) {
		time.Sleep(50 * time.Microsecond)
	}
	_ = process.Process.Kill() // the process may have exited already
	if err := <-ended; process.ProcessState.Exited() {
		testenv.Must(t, err)
	}
	t.Logf("at the change of %s: %v", file, process.ProcessState)
	return !changed("unfinished").IsZero()
}

// One damaged message body does not prevent recovery from the last directory, but a damaged snapshot does.
func TestClusterRecoversBesideDamage(t *testing.T) {
	requireAll(t)
	members := readRecording(t, format1Release, 3).unpack(t)
	for i, pattern := range []string{"segments/*", "snapshots/*/state.bin"} {
		files, err := filepath.Glob(filepath.Join(members[i].DataDir(), pattern))
		testenv.Must(t, err)
		data, err := os.ReadFile(files[0])
		testenv.Must(t, err)
		data[len(data)/4] ^= 1
		testenv.Must(t, os.WriteFile(files[0], data, 0o600))
	}
	expectRecover(t, 1, "is damaged, so omit it", members[0].DataDir(), members[1].DataDir())
	expectRecover(t, 0, "Damaged bodies: 1.", members[0].DataDir())
	startAs(t, binary, newSurvivor(t, members[0]))
}
