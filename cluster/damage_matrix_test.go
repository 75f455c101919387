package cluster

import (
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

// damageScrub is the scrub interval of damageNodes. A member catches up before the first scrub.
const damageScrub = 8 * time.Second

// damageTemplate holds the data directories of three stopped nodes, with messages in a segment and in the log.
type damageTemplate struct {
	dirs      []string
	encrypted bool
	behind    bool // whether the last node lags so far that it needs a snapshot
	sent      map[string]bool
}

// damageNodes is a cluster that runs on copies of a damageTemplate's directories.
type damageNodes struct {
	*nodes
	sent  map[string]bool
	exits [3]atomic.Int32 // exit code that each node passed to Config.Fatal
}

func (m damageTemplate) configure(t *testing.T, dirs []string) *damageNodes {
	t.Helper()
	ring, err := keyring.Parse(base64.StdEncoding.EncodeToString(make([]byte, 32)))
	if err != nil {
		t.Fatal(err)
	}
	c := &damageNodes{nodes: newNodes(t, len(dirs)), sent: maps.Clone(m.sent)}
	for i := range c.configs {
		config := &c.configs[i]
		config.InMemory, config.DataDir, config.Encrypt, config.Keyring = nil, dirs[i], m.encrypted, ring
		config.DiskReserve, config.retainBytes, config.retainLimit, config.ScrubInterval = 1, 1, 1, damageScrub
		config.Metrics = []metricrecorder.Part{sqsmetrics.Part()}
		config.Fatal = func(code int, _ error) { c.exits[i].Store(int32(code)) }
	}
	return c
}

func newDamageTemplate(t *testing.T, encrypted, behind bool) damageTemplate {
	t.Helper()
	m := damageTemplate{[]string{t.TempDir(), t.TempDir(), t.TempDir()}, encrypted, behind, map[string]bool{}}
	synctest.Test(t, func(t *testing.T) {
		c := m.configure(t, m.dirs)
		for i := range c.list {
			c.start(i)
		}
		c.awaitReady()
		createQueue(t, c.list[0])
		c.awaitApplied()
		has := c.list[2].machine.AppliedIndex()
		if behind {
			c.stop(2)
			c.fillLog(0)
		}
		c.send(0, 70) // enough messages to need two index pages in the segment
		c.snapshotAll()
		for _, n := range c.running() {
			if oldest := n.stores.Oldest(); behind && oldest <= has+1 {
				t.Fatalf("the log begins at %d, so a member at %d needs no snapshot", oldest, has)
			}
		}
		c.send(0, 3)
		c.awaitApplied()
		m.sent = c.sent
	})
	return m
}

// copy copies the template's data directories and returns nodes configured for them, without starting them.
func (m damageTemplate) copy(t *testing.T) *damageNodes {
	t.Helper()
	dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
	for i, dir := range dirs {
		if err := os.CopyFS(dir, os.DirFS(m.dirs[i])); err != nil {
			t.Fatal(err)
		}
	}
	return m.configure(t, dirs)
}

// start starts nodes on a copy of the template. If the template has a lagging node, that node stays down.
func (m damageTemplate) start(t *testing.T) *damageNodes {
	t.Helper()
	c := m.copy(t)
	for i := range c.list {
		if i < 2 || !m.behind {
			c.start(i)
		}
	}
	c.awaitReady()
	return c
}

func (c *damageNodes) running() []*Node {
	return slices.DeleteFunc(slices.Clone(c.list), func(n *Node) bool { return n == nil })
}

func (c *damageNodes) send(through, count int) {
	c.t.Helper()
	for range count {
		id := fmt.Sprintf("%036d", len(c.sent))
		send(c.t, c.list[through], id, 0)
		c.sent[id] = true
	}
}

// fillLog writes enough data that the next snapshot removes the earlier entries from the log.
func (c *damageNodes) fillLog(through int) {
	c.t.Helper()
	padding := sqs.QueueKey{Account: queue.Account, Name: fmt.Sprint("padding-", len(c.sent))}
	do(c.t, c.list[through], sqs.CreateQueue{Queue: padding})
	for range 2 { // each message fills one log file
		command, content := sendMessage(strings.Repeat("z", 4<<20), 0)
		command.Queue = padding
		do(c.t, c.list[through], command, content)
	}
	do(c.t, c.list[through], sqs.PurgeQueue{Queue: padding})
}

func (c *damageNodes) snapshotAll() {
	c.t.Helper()
	c.awaitApplied()
	for _, n := range c.running() {
		if err := n.snapshotNow(); err != nil {
			c.t.Fatal(err)
		}
	}
}

// restart restarts node i and reports whether it becomes ready. A node that does not must report a reason.
func (c *damageNodes) restart(i int) bool {
	c.t.Helper()
	c.stop(i)
	config := c.configs[i]
	config.PeerListener = c.lan.listen(c.address(i))
	n, err := Start(c.t.Context(), config)
	if err != nil {
		_ = config.PeerListener.Close()
		if code := ExitCode(err); code != ExitCorrupt && code != ExitIdentity && code != ExitCommitted {
			c.t.Errorf("start: exit code %d, which does not point at the data directory: %v", code, err)
		}
		return false
	}
	c.list[i] = n
	for range 50 {
		if ready, _ := n.Ready(); ready {
			return true
		}
		time.Sleep(100 * time.Millisecond)
	}
	c.kill(i)
	return false
}

func (c *damageNodes) awaitRepair(i int) {
	c.t.Helper()
	c.await("repaired", 2*damageScrub, func() bool {
		disk := c.list[i].Status().Disk
		return disk.Repairs > 0 && disk.DamagedFiles == 0
	})
	report, err := store.Directory{Path: c.configs[i].DataDir, MasterKeys: c.configs[i].Keyring}.Verify()
	if err != nil || !report.OK() {
		c.t.Fatalf("after the repair: %v, %q", err, report.Problems)
	}
}

// Whichever file is damaged on one node, the majority keeps serving and has every acknowledged message.
func TestDamageMatrix(t *testing.T) {
	t.Parallel()
	stride := 23 // test every 23rd case; make test-long runs all of them
	if !testenv.Race {
		stride = testenv.Size(t, stride, 3, 1)
	}
	count := 0
	for _, behind := range []bool{false, true} {
		template := newDamageTemplate(t, true, behind) // an encrypted directory has every kind of file
		for _, role := range []string{"leader", "follower"} {
			for _, cell := range damageCells(t, template.dirs[0]) {
				if count++; count%stride != 0 {
					continue
				}
				name := fmt.Sprintf("%s %s of the %s, behind=%t", filepath.Base(cell.kind.pattern), cell.region, role, behind)
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) { template.check(t, cell, role == "leader") })
				})
			}
		}
	}
}

func (m damageTemplate) check(t *testing.T, cell damageCell, leads bool) {
	t.Helper()
	c := m.start(t)
	victim := c.leader()
	if !leads {
		victim = c.follower()
	}
	healthy, third := c.others(victim)
	if m.behind {
		healthy, third = 1-victim, 2
	}
	cell.apply(t, c.configs[victim].DataDir)
	if m.behind {
		c.start(third)
	}
	c.await("the others are ready", 30*time.Second, func() bool {
		if c.exits[victim].Load() != 0 && c.list[victim] != nil {
			c.kill(victim)
		}
		return len(c.reasons(healthy))+len(c.reasons(third)) == 0
	})
	if cell.kind.repaired {
		c.awaitRepair(victim)
	}
	survivor := third
	if c.restart(victim) {
		c.kill(healthy)
		survivor = victim
	} else if cell.kind.repaired {
		t.Fatal("the repaired node does not start")
	}
	c.send(survivor, 1)
	c.checkBodies(survivor, c.sent)
	if code := c.exits[healthy].Load() + c.exits[third].Load(); code != 0 {
		t.Errorf("a node without damage exited with code %d", code)
	}
}
