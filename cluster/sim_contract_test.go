package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/raftguard"
)

func TestSimulatedStoresBehaveLikeADataDirectory(t *testing.T) {
	const seed, steps = 1, 300
	dir := t.TempDir()
	onDisk := storesDriver{random: rand.New(rand.NewPCG(seed, 0))}
	onDisk.restart = func() (err error) {
		if onDisk.Stores != nil {
			err = onDisk.Close()
		}
		s, openErr := simOpenDataDir(dir, "n1")
		if onDisk.Stores = s; openErr != nil {
			t.Fatal(openErr)
		}
		return err
	}

	w := newSimWorld(t, seed)
	w.plan.retainedEntries = math.MaxInt // the real store never compacts a log this small
	p := &simProcess{simMember: &simMember{w: w, name: "n1", disk: w.raft.newDisk("n1")}, traps: map[simPoint]simTrap{}}
	p.ctx, p.cancel = context.WithCancel(t.Context())
	p.cancel() // mark the process as crashed, which disables store delays and Raft invariant checks
	simulated := storesDriver{random: rand.New(rand.NewPCG(seed, 0))}
	simulated.restart = func() error {
		if p.stores != nil {
			p.unmount(false)
		}
		p.mount()
		simulated.Stores = p.stores
		return nil
	}

	if err := errors.Join(onDisk.restart(), simulated.restart()); err != nil {
		t.Fatal(err)
	}
	defer func() { onDisk.Close() }()
	for step := range steps {
		operation, wantErr := onDisk.step()
		_, err := simulated.step()
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("step %d, %s: error %v, want %v", step, operation, err, wantErr)
		}
		if got, want := simulated.contents(), onDisk.contents(); got != want {
			t.Fatalf("step %d, %s: the simulated stores have\n%s\nwant\n%s", step, operation, got, want)
		}
	}
}

// storesDriver makes random calls to a node's stores, following the patterns that Raft uses.
type storesDriver struct {
	*store.Stores
	random     *rand.Rand
	restart    func() error
	term, last uint64 // last is the index of the newest entry or snapshot
}

func (d *storesDriver) step() (operation string, err error) {
	first, _ := d.Log.FirstIndex()
	last, _ := d.Log.LastIndex()
	newest, _ := raftguard.NewestSnapshot(d.Snapshots)
	switch n := d.random.IntN(16); {
	case n == 0:
		return "restart", d.restart()
	case n == 1:
		d.term++
		return "raise the term", d.Stable.SetUint64(store.KeyCurrentTerm, d.term)
	case n == 2:
		return "begin a vote", d.Stable.SetUint64([]byte("LastVoteTerm"), d.term)
	case n == 3:
		return "vote", errors.Join(
			d.Stable.SetUint64([]byte("LastVoteTerm"), d.term), d.Stable.Set([]byte("LastVoteCand"), fmt.Append(nil, d.random.Int())))
	case n <= 5 && last > 0:
		return "take a snapshot", d.snapshot(max(newest.Index, 2) - 1 + d.random.Uint64N(last-min(last, newest.Index)+1))
	case n == 6:
		d.last += 1 + d.random.Uint64N(3)
		return "install a snapshot", d.snapshot(d.last)
	case n == 7 && newest.Index > 0:
		return "compact the log", d.Log.DeleteRange(first, newest.Index-d.random.Uint64N(2))
	case n == 8 && last > newest.Index:
		d.last = last - 1 - d.random.Uint64N(last-newest.Index)
		return "truncate the log", d.Log.DeleteRange(d.last+1, last)
	}
	return "append", d.appendEntries()
}

func (d *storesDriver) appendEntries() error {
	var entries []*raft.Log
	for range 1 + d.random.IntN(3) {
		d.last++
		entries = append(entries, &raft.Log{Index: d.last, Term: d.term, Data: fmt.Append(nil, d.random.IntN(1000))})
	}
	if d.random.IntN(2) == 0 {
		return d.Log.StoreLogs(entries)
	}
	synced := make(chan error, 1)
	log := d.Log.(interface {
		StartStore([]*raft.Log, func(error)) error
	})
	if err := log.StartStore(entries, func(err error) { synced <- err }); err != nil {
		return err
	}
	return errors.Join(d.Log.GetLog(d.last, &raft.Log{}), <-synced)
}

func (d *storesDriver) snapshot(index uint64) error {
	sink, err := d.Snapshots.Create(raft.SnapshotVersionMax, index, d.term, raft.Configuration{}, 1, nil)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(sink, d.random.Int())
	if newest, _ := raftguard.NewestSnapshot(d.Snapshots); index <= newest.Index && d.random.IntN(4) == 0 {
		return errors.Join(err, sink.Cancel())
	}
	_ = sink.Close() // close twice, as Persist and then Raft do
	return errors.Join(err, sink.Close())
}

// contents returns the term, vote, log and snapshots in the stores as text, for comparison.
func (d *storesDriver) contents() string {
	first, _ := d.Log.FirstIndex()
	last, _ := d.Log.LastIndex()
	term, _ := d.Stable.GetUint64(store.KeyCurrentTerm)
	voteTerm, _ := d.Stable.GetUint64([]byte("LastVoteTerm"))
	candidate, err := d.Stable.Get([]byte("LastVoteCand"))
	text := fmt.Sprintf("term %d, vote for %q (%v) in term %d, log from %d to %d:", term, candidate, err, voteTerm, first, last)
	for index := range d.last + 5 {
		if e := (raft.Log{}); d.Log.GetLog(index, &e) == nil {
			text += fmt.Sprintf(" %d/%d/%s", e.Index, e.Term, e.Data)
		}
	}
	if newest, _ := raftguard.NewestSnapshot(d.Snapshots); newest.Index > 0 {
		if _, r, err := d.Snapshots.Open(newest.ID); err == nil {
			data, _ := io.ReadAll(r)
			r.Close()
			text += fmt.Sprintf("; snapshot %d/%d/%s of %d bytes", newest.Index, newest.Term, data, newest.Size)
		}
	}
	return text
}
