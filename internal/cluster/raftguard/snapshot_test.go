package raftguard

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// indexFSM is a state machine whose only state is its last applied index.
type indexFSM struct {
	mu       sync.Mutex
	applied  uint64
	restored int
}

func (f *indexFSM) Apply(e *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.applied = e.Index
	return nil
}

func (f *indexFSM) reached() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.applied
}

func (f *indexFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("not asked for") }

func (f *indexFSM) Restore(r io.ReadCloser) error {
	defer r.Close()
	state, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.restored++
	_, err = fmt.Sscan(string(state), &f.applied)
	return err
}

// guarded is a test follower with a Guard and on-disk stores, plus a transport through which the test acts as leader.
type guarded struct {
	t         *testing.T
	fsm       *indexFSM
	log       raft.LogStore
	stable    *raft.InmemStore
	snapshots *wal.Snapshots
	inner     *raft.InmemTransport
	leader    *raft.InmemTransport
	members   raft.Configuration
	guard     *Guard
	raft      *raft.Raft
	reopened  int
	broken    int
	installed []error
}

// keptOpen wraps a transport so that raft cannot close it.
type keptOpen struct{ Transport }

func (keptOpen) Close() error { return nil }

func newGuarded(t *testing.T) *guarded {
	t.Helper()
	dir := t.TempDir()
	log, err := wal.OpenLog(filepath.Join(dir, "wal"), wal.LogOptions{})
	if err != nil {
		t.Fatal(err)
	}
	snapshots, err := wal.OpenSnapshots(filepath.Join(dir, "snapshots"), wal.SnapshotOptions{})
	if err != nil {
		t.Fatal(err)
	}
	f := &guarded{t: t, fsm: &indexFSM{}, log: log, stable: raft.NewInmemStore(), snapshots: snapshots}
	_, f.inner = raft.NewInmemTransport("f")
	_, f.leader = raft.NewInmemTransport("l")
	f.inner.Connect("l", f.leader)
	f.leader.Connect("f", f.inner)
	f.members = raft.Configuration{Servers: []raft.Server{{ID: "f", Address: "f"}, {ID: "l", Address: "l"}, {ID: "z", Address: "z"}}}
	if err := raft.BootstrapCluster(f.config(), log, f.stable, snapshots, f.inner, f.members); err != nil {
		t.Fatal(err)
	}
	f.open()
	t.Cleanup(func() {
		if err := errors.Join(f.raft.Shutdown().Error(), f.inner.Close(), f.leader.Close(), log.Close()); err != nil {
			t.Error(err)
		}
	})
	return f
}

func (f *guarded) config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID, c.Logger = "f", hclog.NewNullLogger()
	c.HeartbeatTimeout, c.ElectionTimeout = time.Hour, time.Hour
	c.SnapshotInterval = time.Hour
	c.NoLegacyTelemetry = true
	return c
}

func (f *guarded) open() {
	f.t.Helper()
	if err := RepairLog(f.log, f.snapshots); err != nil {
		f.t.Fatal(err)
	}
	f.guard = New(keptOpen{f.inner}, Config{
		Log: f.log, Snapshots: f.snapshots, Applied: f.fsm.reached,
		Term: func() uint64 { return f.raft.CurrentTerm() }, Snapshotting: make(chan struct{}, 1),
		Servers:     func() []raft.Server { return f.members.Servers },
		StaleLeader: func() bool { return HasStaleLeader(f.raft) },
		Reopen: func(repair func() error) {
			f.reopened++
			err := f.raft.Shutdown().Error()
			if err == nil {
				err = repair()
			}
			f.fsm.applied = 0
			f.open()
			if err != nil {
				f.t.Errorf("reopen: got %v", err)
			}
		},
		Durable:    func(index uint64) uint64 { return index },
		Vet:        func(*raft.RPC) error { return nil },
		BreakLinks: func(raft.ServerAddress) { f.broken++ },
		Installed:  func(err error) { f.installed = append(f.installed, err) },
		Logger:     slog.New(slog.DiscardHandler),
	})
	var err error
	if f.raft, err = raft.NewRaft(f.config(), f.fsm, f.log, f.stable, f.snapshots, f.guard); err != nil {
		f.t.Fatal(err)
	}
}

func header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("l"), Addr: []byte("l")}
}

// append sends the entries from before+1 to last as the leader of term, and reports whether the follower accepted them.
func (f *guarded) append(term, before, beforeTerm, last, commit uint64) bool {
	f.t.Helper()
	request := &raft.AppendEntriesRequest{RPCHeader: header(), Term: term, PrevLogEntry: before, PrevLogTerm: beforeTerm, LeaderCommitIndex: commit}
	for i := before + 1; i <= last; i++ {
		request.Entries = append(request.Entries, &raft.Log{Index: i, Term: term, Type: raft.LogCommand})
	}
	var response raft.AppendEntriesResponse
	if err := f.leader.AppendEntries("f", "f", request, &response); err != nil {
		f.t.Fatal(err)
	}
	return response.Success
}

// installRequest returns an InstallSnapshot request from the leader of term 3.
func (f *guarded) installRequest(index, term uint64, size int) *raft.InstallSnapshotRequest {
	return &raft.InstallSnapshotRequest{
		RPCHeader: header(), SnapshotVersion: raft.SnapshotVersionMax, Term: 3, LastLogIndex: index, LastLogTerm: term,
		Configuration: raft.EncodeConfiguration(f.members), ConfigurationIndex: 1, Size: int64(size),
	}
}

// install sends a snapshot to the follower as the leader of term 3.
func (f *guarded) install(index, term uint64, state io.Reader, size int) (bool, error) {
	f.t.Helper()
	var response raft.InstallSnapshotResponse
	err := f.leader.InstallSnapshot("f", "f", f.installRequest(index, term, size), &response, state)
	return response.Success, err
}

func TestGuard(t *testing.T) {
	// The follower has the entries 2 to 10 of term 2, and knows that 2 and 3 are
	// committed.
	for _, c := range []struct {
		name        string
		index, term uint64
		tries       int // number of attempts until the install succeeds
		restored    int
		first, last uint64 // expected bounds of the log afterward
	}{
		{"conflicting in the middle", 6, 3, 2, 1, 0, 0},
		{"conflicting at the end", 10, 3, 2, 1, 0, 0},
		{"matching in the middle", 6, 2, 1, 0, 1, 10},
		{"equal at the end", 10, 2, 1, 0, 1, 10},
		{"behind the log", 20, 3, 1, 1, 0, 0},
		{"applied", 3, 2, 1, 0, 1, 10},
		{"older than what is applied", 2, 2, 1, 0, 1, 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				if !f.append(2, 1, 1, 10, 3) {
					t.Fatal("append in term 2: got refused")
				}
				synctest.Wait()
				for try := 1; ; try++ {
					state := fmt.Sprint(c.index)
					ok, err := f.install(c.index, c.term, bytes.NewReader([]byte(state)), len(state))
					synctest.Wait()
					if ok != (try == c.tries) || ok == (err != nil) {
						t.Fatalf("install, try %d: got %v, %v, want success at try %d", try, ok, err, c.tries)
					}
					if ok {
						break
					}
				}
				if f.fsm.restored != c.restored {
					t.Errorf("restored: got %d times, want %d", f.fsm.restored, c.restored)
				}
				first, _ := f.log.FirstIndex()
				last, _ := f.log.LastIndex()
				if first != c.first || last != c.last {
					t.Errorf("log: got %d to %d, want %d to %d", first, last, c.first, c.last)
				}
				if !f.append(3, c.index, c.term, c.index+1, c.index+1) {
					t.Error("append after the snapshot: got refused")
				}
				synctest.Wait()
				if got := f.fsm.reached(); got != c.index+1 && c.restored == 1 {
					t.Errorf("applied: got %d, want %d", got, c.index+1)
				}
				if got := f.raft.LastIndex(); got != c.index+1 {
					t.Errorf("last index of raft: got %d, want %d", got, c.index+1)
				}
			})
		})
	}
}

func TestGuardHearsHowInstallsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		if ok, err := f.install(20, 3, strings.NewReader("20"), 3); ok || err == nil {
			t.Errorf("install of a part: got %v, %v, want an error", ok, err)
		}
		if ok, err := f.install(20, 3, strings.NewReader("20"), 2); !ok || err != nil {
			t.Errorf("install: got %v, %v, want success", ok, err)
		}
		synctest.Wait()
		if len(f.installed) != 2 || f.installed[0] == nil || f.installed[1] != nil {
			t.Errorf("heard %v, want an error and nil", f.installed)
		}
	})
}

// The node crashes after installing a snapshot, but before dropping the log entries that conflict with it.
func TestGuardAfterCrash(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		f.append(2, 1, 1, 10, 3)
		if err := f.raft.Shutdown().Error(); err != nil {
			t.Fatal(err)
		}
		sink, err := f.snapshots.Create(raft.SnapshotVersionMax, 6, 3, f.members, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(sink, "6")
		if err := sink.Close(); err != nil {
			t.Fatal(err)
		}
		f.fsm.applied = 0
		f.open()
		if !f.append(3, 6, 3, 7, 7) {
			t.Error("append after the snapshot: got refused")
		}
		synctest.Wait()
		if got := f.fsm.reached(); got != 7 {
			t.Errorf("applied: got %d, want 7", got)
		}
	})
}

// At startup, RepairLog keeps a log that does not conflict with the newest snapshot, whether it ends before or after
// it.
func TestRepairLogKeepsWhatFits(t *testing.T) {
	log := raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()
	for i := uint64(1); i <= 10; i++ {
		log.StoreLog(&raft.Log{Index: i, Term: 2})
	}
	if err := RepairLog(log, snapshots); err != nil {
		t.Errorf("without a snapshot: got %v, want nil", err)
	}
	for _, index := range []uint64{6, 10, 20} {
		sink, _ := snapshots.Create(raft.SnapshotVersionMax, index, 2, raft.Configuration{}, 1, nil)
		sink.Close()
		if err := RepairLog(log, snapshots); err != nil {
			t.Errorf("snapshot %d: got %v, want nil", index, err)
		}
		if last, _ := log.LastIndex(); last != 10 {
			t.Errorf("snapshot %d: got last index %d, want 10", index, last)
		}
	}
}

// gatedLog is a log whose writes block until the test opens gate.
type gatedLog struct {
	*wal.Log
	gate chan struct{}
}

func (l gatedLog) StoreLogs(entries []*raft.Log) error {
	<-l.gate
	return l.Log.StoreLogs(entries)
}

// The guard waits for pending log writes, so that it compares a snapshot with the log that raft will see.
func TestGuardWaitsForTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		if err := f.raft.Shutdown().Error(); err != nil {
			t.Fatal(err)
		}
		gate := make(chan struct{})
		f.log = gatedLog{f.log.(*wal.Log), gate}
		f.open()
		var calls sync.WaitGroup
		calls.Go(func() { f.append(2, 1, 1, 10, 3) })
		synctest.Wait()
		calls.Go(func() {
			if ok, err := f.install(10, 2, bytes.NewReader([]byte("10")), 2); !ok {
				t.Errorf("install: got %v, %v, want success", ok, err)
			}
		})
		synctest.Wait()
		close(gate)
		calls.Wait()
		if f.fsm.restored != 0 {
			t.Error("a snapshot that the log has: got installed")
		}
	})
}

// pausedReader returns rest bytes, and then blocks until broken is closed.
type pausedReader struct {
	rest   int
	broken chan struct{}
}

func (r *pausedReader) Read(p []byte) (int, error) {
	if r.rest == 0 {
		<-r.broken
		return 0, io.ErrUnexpectedEOF
	}
	n := min(r.rest, len(p))
	r.rest -= n
	return n, nil
}

// A leader that stalls in the middle of sending a snapshot does not block the follower.
func TestGuardAgainstPausedSender(t *testing.T) {
	for name, index := range map[string]uint64{"new": 20, "known": 3} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				f.append(2, 1, 1, 10, 3)
				synctest.Wait()
				reader := &pausedReader{100_000, make(chan struct{})}
				f.guard.BreakLinks = func(leader raft.ServerAddress) {
					if leader != "l" {
						t.Errorf("links that are broken: got those to %q, want l", leader)
					}
					close(reader.broken)
				}
				began := time.Now()
				result := make(chan error, 1)
				go func() {
					_, err := f.install(index, 2, reader, 200_000)
					result <- err
				}()
				time.Sleep(SnapshotStall + time.Millisecond)
				if !f.append(3, 10, 2, 11, 11) {
					t.Error("append after the pause: got refused")
				}
				if got := time.Since(began); got > SnapshotStall+time.Second {
					t.Errorf("append: got an answer after %v, want about %v", got, SnapshotStall)
				}
				if err := <-result; err == nil {
					t.Error("install: got nil, want an error")
				}
			})
		})
	}
}

// expectCommitted commits the entries up to last as the leader of term 3, resumes the guard's delayed work, and checks
// that the entries are still in the log.
func (f *guarded) expectCommitted(before, beforeTerm, last uint64, resume func()) {
	f.t.Helper()
	if !f.append(3, before, beforeTerm, last, last) {
		f.t.Fatal("append: got refused")
	}
	synctest.Wait()
	resume()
	synctest.Wait()
	if got, _ := f.log.LastIndex(); got != last {
		f.t.Errorf("the log ends with entry %d, want %d, which is committed", got, last)
	}
}

// The goroutine that responded to a snapshot is delayed while the leader appends more entries, which must survive.
func TestDelayAfterAnInstallTruncatesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		response := make(chan raft.RPCResponse) // unbuffered, so the responding goroutine blocks
		request := f.installRequest(20, 3, 2)
		go f.guard.install(raft.RPC{Command: request, Reader: strings.NewReader("20"), RespChan: response}, request)
		synctest.Wait()
		f.expectCommitted(20, 3, 25, func() { <-response })
	})
}

// The leader replaces the conflicting entries before the guard gets to truncate them.
func TestDelayedTruncationSparesNewEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		f.append(2, 1, 1, 10, 3)
		resumed, reopen := make(chan struct{}), f.guard.Reopen
		f.guard.Reopen = func(repair func() error) {
			<-resumed
			reopen(repair)
		}
		if ok, _ := f.install(6, 3, strings.NewReader("6"), 1); ok {
			t.Fatal("a conflicting snapshot: got installed")
		}
		f.expectCommitted(3, 2, 12, func() { close(resumed) })
	})
}

func TestSnapshotOfADeposedLeaderIsRefused(t *testing.T) {
	for name, index := range map[string]uint64{"known": 3, "conflicting": 6, "new": 20} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				f.append(4, 1, 1, 10, 3)
				synctest.Wait()
				var response raft.InstallSnapshotResponse
				err := f.leader.InstallSnapshot("f", "f", f.installRequest(index, 3, 1), &response, strings.NewReader("x"))
				synctest.Wait()
				if err != nil || response.Success || response.Term != 4 || f.reopened > 0 {
					t.Errorf("got %+v, %v and %d restarts; want a refusal with term 4", response, err, f.reopened)
				}
			})
		})
	}
}

func TestSnapshotIsNotInstalledWhileOneIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		f.guard.Snapshotting <- struct{}{}
		if ok, err := f.install(20, 3, strings.NewReader("20"), 2); ok || !errors.Is(err, errSnapshotting) {
			t.Errorf("meanwhile: got %v, %v, want %v", ok, err, errSnapshotting)
		}
		<-f.guard.Snapshotting
		if ok, err := f.install(20, 3, strings.NewReader("20"), 2); !ok || f.fsm.restored != 1 {
			t.Errorf("afterwards: got %v, %v", ok, err)
		}
	})
}

// A node that knows a leader denies all votes, so it must forget a leader that has disappeared.
func TestCandidateForgetsTheSenderOfASnapshot(t *testing.T) {
	for name, size := range map[string]int{"installed": 2, "truncated": 3} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newGuarded(t)
				timeout := f.config().HeartbeatTimeout
				f.guard.Vet = func(*raft.RPC) error { // Vet reads the start of the snapshot stream, which may stall
					for f.raft.State() != raft.Candidate {
						time.Sleep(timeout)
					}
					return nil
				}
				f.install(20, 3, strings.NewReader("20"), size) // the leader sends nothing after this
				time.Sleep(10 * timeout)
				synctest.Wait()
				if leader, _ := f.raft.LeaderWithID(); leader != "" || len(f.installed) != 1 {
					t.Errorf("got the leader %q after %d installs, want none after 1", leader, len(f.installed))
				}
			})
		})
	}
}

// The target of a leadership transfer stays a candidate even when it hears from a leader.
func TestTransferTargetForgetsALeaderThatIsGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newGuarded(t)
		if err := f.leader.TimeoutNow("f", "f", &raft.TimeoutNowRequest{RPCHeader: header()}, &raft.TimeoutNowResponse{}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		term := f.raft.CurrentTerm()
		if !f.append(term, 1, 1, 2, 1) { // another node has won the election, and then fails
			t.Fatal("the append was rejected")
		}
		time.Sleep(10 * f.config().ElectionTimeout)
		request := &raft.RequestPreVoteRequest{RPCHeader: header(), Term: term + 1, LastLogIndex: 3, LastLogTerm: term}
		request.ID, request.Addr = []byte("z"), []byte("z")
		var response raft.RequestPreVoteResponse
		if err := f.leader.RequestPreVote("f", "f", request, &response); err != nil || !response.Granted {
			t.Errorf("got %+v, %v; want the pre-vote granted", response, err)
		}
	})
}
