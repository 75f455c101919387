package cluster

import (
	"errors"
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
)

// modelDisk is an in-memory log that behaves like wal.Log, with fsyncs that the test can block or slow down. It tracks
// which entries would survive a power loss.
type modelDisk struct {
	*raft.InmemStore
	delay   func()        // called during each sync, to slow it down
	writing chan struct{} // semaphore, held from a write until its sync completes

	mu      sync.Mutex
	raised  sync.Cond // signaled when limit changes; uses mu
	limit   uint64    // syncs of entries after this index block
	durable uint64
}

func newModelDisk() *modelDisk {
	d := &modelDisk{InmemStore: raft.NewInmemStore(), delay: func() {}, writing: make(chan struct{}, 1), limit: math.MaxUint64}
	d.raised.L = &d.mu
	return d
}

func (d *modelDisk) StoreLog(e *raft.Log) error { return d.StoreLogs([]*raft.Log{e}) }

func (d *modelDisk) StoreLogs(entries []*raft.Log) error {
	d.write(entries)
	d.sync()
	return nil
}

func (d *modelDisk) StartStore(entries []*raft.Log, synced func(error)) error {
	d.write(entries)
	go func() {
		d.sync()
		synced(nil)
	}()
	return nil
}

func (d *modelDisk) DeleteRange(from, to uint64) error {
	d.writing <- struct{}{}
	defer d.sync()
	return d.InmemStore.DeleteRange(from, to)
}

func (d *modelDisk) write(entries []*raft.Log) {
	d.writing <- struct{}{}
	d.InmemStore.StoreLogs(entries)
}

func (d *modelDisk) sync() {
	d.delay()
	d.mu.Lock()
	defer d.mu.Unlock()
	for d.written() > d.limit {
		d.raised.Wait()
	}
	d.durable = d.written()
	<-d.writing
}

// syncUpTo lets syncs of entries up to index complete, and blocks syncs of later entries.
func (d *modelDisk) syncUpTo(index uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.limit = index
	d.raised.Broadcast()
}

func (d *modelDisk) release() { d.syncUpTo(math.MaxUint64) }

func (d *modelDisk) written() uint64 {
	last, _ := d.LastIndex()
	return last
}

func (d *modelDisk) synced() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.durable
}

// startOnModelDisks starts a cluster with one queue, and waits until it is idle. Even with size 1, the node runs as a
// cluster member that other nodes could join.
func startOnModelDisks(t *testing.T, size int) *nodes {
	t.Helper()
	c := newNodes(t, max(size, 2))
	c.list = c.list[:size]
	for i := range size {
		c.configs[i].InMemory.Log = newModelDisk()
		if size == 1 {
			alone := c.configs[i]
			alone.Members = nil
			stop(t, start(t, alone))
		}
		c.start(i)
	}
	t.Cleanup(c.releaseDisks)
	c.awaitReady()
	createQueue(t, c.list[c.awaitLeader()])
	letNewsSpread()
	return c
}

// letNewsSpread waits long enough for Raft and the pings to propagate all pending updates.
func letNewsSpread() {
	time.Sleep(2 * pingEvery)
	synctest.Wait()
}

func (c *nodes) disk(i int) *modelDisk { return c.configs[i].InMemory.Log.(*modelDisk) }

func (c *nodes) releaseDisks() {
	for i := range c.list {
		c.disk(i).release()
	}
}

// crashAll crashes all nodes at the same instant. Each node's log survives up to the index that kept returns.
func (c *nodes) crashAll(kept func(*modelDisk) uint64) {
	c.t.Helper()
	synctest.Wait()
	var images []*store.InMemory
	for i := range c.list {
		images = append(images, c.image(i, kept(c.disk(i))))
	}
	c.releaseDisks()
	c.heal()
	for i := range c.list {
		c.kill(i)
		c.configs[i].InMemory = images[i]
	}
}

// image copies the stores of node i, which must have no snapshots, with the log up to index last. The record of
// committed entries is copied in full, which is the worst case for a truncated log.
func (c *nodes) image(i int, last uint64) *store.InMemory {
	c.t.Helper()
	from, image := c.list[i].stores, store.NewInMemory()
	image.Log = newModelDisk()
	to, _, err := image.Open(c.configs[i].NodeName, true)
	if err != nil {
		c.t.Fatal(err)
	}
	err = errors.Join(to.Identify(from.Identity()), from.Scan(1, last, to.Log.StoreLog), to.Committed.SetMark(from.Committed.Mark()))
	if err != nil {
		c.t.Fatal(err)
	}
	for _, note := range from.Committed.Notes() {
		to.Committed.Hear(note)
	}
	for _, key := range [][]byte{store.KeyCurrentTerm, []byte("LastVoteTerm")} {
		term, _ := from.Stable.GetUint64(key)
		to.Stable.SetUint64(key, term)
	}
	candidate, _ := from.Stable.Get([]byte("LastVoteCand"))
	to.Stable.Set([]byte("LastVoteCand"), candidate)
	return image
}
