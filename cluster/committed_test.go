package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// onDisk runs a test on three nodes with data directories and one queue, in virtual time.
func onDisk(t *testing.T, test func(t *testing.T, c *nodes)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := startDiskNodes(t)
		createQueue(t, c.list[c.awaitLeader()])
		c.awaitApplied()
		test(t, c)
		for i := range c.list {
			c.stop(i) // stop the nodes before their directories are removed
		}
	})
}

// backup stops node i and returns the path of a copy of its data directory.
func (c *nodes) backup(i int) string {
	c.t.Helper()
	c.stop(i)
	dir := c.t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(c.configs[i].DataDir)); err != nil {
		c.t.Fatal(err)
	}
	return dir
}

// expectEnd expects node i to exit with ExitCommitted after its next start. The channel receives the exit error.
func (c *nodes) expectEnd(i int) chan error {
	ended := make(chan error, 1)
	c.configs[i].Fatal = func(code int, err error) {
		if code != ExitCommitted {
			c.t.Errorf("got exit code %d, %v", code, err)
		}
		ended <- err
	}
	return ended
}

func TestStaleDirectoryIsRefused(t *testing.T) {
	onDisk(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		stale, witness := c.others(leader)
		older, newest := c.backup(stale), c.configs[stale].DataDir
		c.start(stale)
		send(t, c.list[leader], "acknowledged", 0)
		c.awaitApplied()
		time.Sleep(time.Second)
		for i := range c.list {
			c.kill(i)
		}
		c.configs[stale].DataDir = older
		c.start(stale)
		c.start(witness)
		time.Sleep(5 * time.Second)
		for _, said := range []string{c.reasons(stale), c.reasons(witness), c.list[witness].Status().Members[stale].Reason} {
			if c.leader() >= 0 || !strings.Contains(said, "stale copy of its data directory ("+c.configs[stale].NodeName) {
				t.Errorf("got leader %d and %q; want none, and the older copy named", c.leader(), said)
			}
		}
		c.stop(stale)
		c.stop(witness)
		c.start(stale)
		if said := c.reasons(stale); !strings.Contains(said, "stale copy") {
			t.Errorf("after a restart without a witness: got %q", said)
		}
		c.stop(stale)
		c.configs[stale].DataDir = newest
		c.start(stale)
		c.start(witness)
		c.awaitReady()
		if got := c.stored(); got != 1 {
			t.Errorf("got %d messages, want 1", got)
		}
	})
}

// The only node that still has some committed entries must exit when it rejoins a cluster that lost them. Both
// histories start with an election from the same state, so their terms may be equal and Raft would see no conflict.
func TestOnlyWitnessEndsWhenItReturns(t *testing.T) {
	for _, later := range []int{1, 10} {
		onDisk(t, func(t *testing.T, c *nodes) {
			for i := range c.list {
				c.kill(i)
			}
			serve := func(one, other, messages int) {
				c.start(one)
				c.start(other)
				c.awaitReady()
				for range messages {
					send(t, c.list[one], "m", 0)
				}
				c.awaitApplied()
			}
			older := c.backup(1)
			serve(0, 1, 5)
			last := c.list[0].group.raft.Load().LastIndex()
			c.kill(0)
			c.kill(1)
			c.configs[1].DataDir = older
			serve(1, 2, later)
			ended := c.expectEnd(0)
			c.start(0)
			c.await("the witness ends", 5*time.Second, func() bool { return len(ended) > 0 })
			if err, got := <-ended, c.list[0].group.raft.Load().LastIndex(); got != last || !strings.Contains(err.Error(), "stale copy") {
				t.Errorf("got %v with last entry %d, want it still to be %d", err, got, last)
			}
			if got := c.stored(); got != later {
				t.Errorf("the others have %d messages, want %d", got, later)
			}
		})
	}
}

// streamOf takes a snapshot of n and returns the bytes that would be sent to a follower.
func streamOf(t *testing.T, n *Node) []byte {
	t.Helper()
	future := n.group.raft.Load().Snapshot()
	if err := future.Error(); err != nil {
		t.Fatal(err)
	}
	_, r, err := future.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	stream, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

// Each Raft request is checked for overwriting committed entries, because the handshake checks only new connections.
func TestCommittedEntriesAreNeverReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, other := start(t, diskConfig(t)), start(t, diskConfig(t))
		createQueue(t, n)
		g, code := n.group, 0
		g.fatal = func(c int, _ error) { code = c }
		index, term := g.history().Last, g.history().Mark().Start.Term
		appends := func(leader, index, term uint64) any {
			return &raft.AppendEntriesRequest{Term: leader, Entries: []*raft.Log{{Index: index, Term: term}}}
		}
		install := &raft.InstallSnapshotRequest{Term: term + 1, LastLogIndex: index + 9, LastLogTerm: term + 1}
		for name, test := range map[string]struct {
			request any
			stream  []byte
			want    int
		}{
			"the next entry":        {request: appends(term+1, index+1, term+1)},
			"the same again":        {request: appends(term+1, index-1, term)},
			"a leader of the past":  {request: appends(term-1, index, term-1)},
			"a snapshot of its own": {request: install, stream: streamOf(t, n)},
			"no snapshot at all":    {request: install, stream: []byte("short")},
			"the newest replaced":   {request: appends(term+1, index, term+1), want: ExitCommitted},
			"an older one replaced": {request: appends(term+1, index-1, term-1), want: ExitCommitted},
			"behind another one":    {request: &raft.AppendEntriesRequest{Term: term, PrevLogEntry: index + 1, PrevLogTerm: term - 1}, want: ExitCommitted},
			"another history":       {request: install, stream: streamOf(t, other), want: ExitCommitted},
		} {
			code = 0
			rpc := raft.RPC{Command: test.request, Reader: bytes.NewReader(test.stream)}
			passed := g.vet(&rpc) == nil
			if left, _ := io.ReadAll(rpc.Reader); code != test.want || passed != (code == 0) || !bytes.Equal(left, test.stream) {
				t.Errorf("%s: passed %v with %d of %d bytes, exit code %d; want %d", name, passed, len(left), len(test.stream), code, test.want)
			}
		}
	})
}

func TestTailOfATermThatWasThereTwice(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		const index, term, at = 100, 9, 5000
		if err := n.stores.Log.StoreLog(&raft.Log{Index: index, Term: term, Data: raftfsm.AppendEntryHeader(nil, 1, at)}); err != nil {
			t.Fatal(err)
		}
		for start, want := range map[raftfsm.TermStart]bool{
			{Index: index, Term: term, At: at}:         false,
			{Index: index, Term: term, At: at + 1}:     true,
			{Index: index, Term: term + 1, At: at + 1}: false, // a newer term, so Raft may truncate the entry
			{Index: index + 1, Term: term, At: at + 1}: false,
		} {
			if got := n.group.tailContradicts(raftfsm.Mark{Index: 200, Start: start}.History()); got != want {
				t.Errorf("%+v: got %v, want %v", start, got, want)
			}
			gate := &gate{group: func() *group { return n.group }}
			theirs := gate.position("n2")
			theirs.History = raftfsm.Mark{Index: 200, Start: start}.History()
			hello, _ := json.Marshal(theirs)
			err := gate.Admit(peer.Meeting{With: "n2", Raft: true, Mine: gate.Position("n2"), Theirs: string(hello)})
			if (err != nil) != want || want && !errors.Is(err, errOtherHistory) {
				t.Errorf("%+v: the gate says %v, want it refused: %v", start, err, want)
			}
		}
	})
}

func TestDamagedNotesAreToldOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := diskConfig(t)
		stop(t, start(t, c))
		for _, size := range []int{0, 100, 8192} {
			os.WriteFile(filepath.Join(c.DataDir, store.CommittedFile), bytes.Repeat([]byte{7}, size), 0o600)
			for _, want := range []bool{true, false} {
				log := &logBuffer{}
				c.Logger = slog.New(slog.NewTextHandler(log, nil))
				report, _ := store.Verify(c.DataDir)
				stop(t, start(t, c))
				if strings.Contains(fmt.Sprint(report.Notes), "damaged") != want || strings.Contains(log.String(), "damaged") != want {
					t.Errorf("%d bytes: got %q and %s; want damage told: %v", size, report.Notes, log, want)
				}
			}
		}
	})
}

func TestStartRefusesLogThatLostAppliedEntries(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	n := start(t, c)
	createQueue(t, n)
	stop(t, n)
	files, _ := filepath.Glob(filepath.Join(c.DataDir, wal.LogDir, "0*"))
	whole, _ := os.ReadFile(files[0])
	if err := os.Truncate(files[0], int64(len(whole)-1)); err != nil {
		t.Fatal(err)
	}
	_, err := Start(t.Context(), c)
	if left, _ := os.ReadFile(files[0]); ExitCode(err) != ExitCommitted || len(left) != len(whole)-1 {
		t.Fatalf("got %v and %d bytes, want exit code %d and %d", err, len(left), ExitCommitted, len(whole)-1)
	}
	if report, err := store.Verify(c.DataDir); err != nil || report.OK() {
		t.Errorf("verify: got %+v, %v; want a problem", report, err)
	}
	if err := os.Remove(filepath.Join(c.DataDir, store.CommittedFile)); err != nil { // the fix that the error suggests
		t.Fatal(err)
	}
	start(t, c)
}

// Random stops, kills and losses of unsynced writes under load must never be mistaken for lost committed entries, even
// on nodes whose logs end in uncommitted entries.
func TestRestartsRaiseNoAlarm(t *testing.T) {
	restarts := testenv.Size(t, 20, 20, 1000)
	onDisk(t, func(t *testing.T, c *nodes) {
		r, log := rand.New(rand.NewPCG(8, 8)), &logBuffer{}
		var sends []<-chan asked
		for range restarts {
			i := r.IntN(3)
			path := filepath.Join(c.configs[i].DataDir, store.CommittedFile)
			synced, _ := os.ReadFile(path)
			if r.IntN(3) == 0 {
				c.isolate(i)
			}
			for range 3 {
				sends = append(sends, ask(t, c.list[r.IntN(3)], "m"))
				time.Sleep(time.Duration(r.IntN(500)) * time.Millisecond)
			}
			how := r.IntN(3)
			if how > 0 {
				c.kill(i)
			}
			c.stop(i)
			if how == 2 {
				synced[r.IntN(512)]++ // corrupt the sector that was being written
				os.WriteFile(path, synced, 0o600)
			}
			c.heal()
			c.configs[i].Logger, c.configs[i].SnapshotEntries = slog.New(slog.NewTextHandler(log, nil)), 15
			c.start(i)
		}
		acknowledged := 0
		for _, response := range sends {
			if got := <-response; got.err == nil && got.outcome.Err == nil {
				acknowledged++
			}
		}
		c.awaitReady()
		c.sameState()
		if stored := c.stored(); stored < acknowledged || acknowledged == 0 {
			t.Errorf("%d messages are stored, %d were acknowledged", stored, acknowledged)
		}
		for line := range strings.Lines(log.String()) {
			if strings.Contains(line, "stale copy") {
				t.Error(line)
			}
		}
	})
}
