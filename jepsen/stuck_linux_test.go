package jepsen_test

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

const (
	stuckQueue    = "q"
	stuckDiskSize = 512 << 20
	maxResident   = 512 << 20 // twice the --memory limit of the node that is short of memory
)

// stuckDirectory is a data directory in which release 4d6188c2 cannot finish the work that it accepted.
type stuckDirectory struct {
	Name     string       `json:"name"`
	Flags    []string     `json:"flags"`
	FreeDisk int64        `json:"free_disk,omitempty"` // in bytes; 0 if the shortage is of memory
	Pending  messageTotal `json:"pending"`             // messages that stuckQueue has yet to receive
}

// messageTotal is an order-independent summary of a set of message bodies.
type messageTotal struct {
	Count    int    `json:"count"`
	Checksum uint32 `json:"checksum"` // sum of the bodies' CRCs
}

// add adds copies of a body, or removes them if the number is negative.
func (m *messageTotal) add(body string, copies int) {
	m.Count += copies
	m.Checksum += uint32(copies) * crc32.ChecksumIEEE([]byte(body))
}

func stuckPath(name, extension string) string {
	return filepath.Join(releasesDir, version5Release, "stuck-"+name+extension)
}

// Under the same disk or memory shortage, and with only a consumer's help, the current binary delivers exactly the
// messages that the old release left pending, and then accepts sends again.
func TestStuckDirectoryFinishesItsWork(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	for _, recipe := range stuckRecipes {
		t.Run(recipe.name, func(t *testing.T) {
			var d stuckDirectory
			readJSON(t, stuckPath(recipe.name, ".json"), &d)
			d.expectFinished(t, binary)
		})
	}
}

func (d stuckDirectory) expectFinished(t *testing.T, executable string) {
	n := d.unpack(t)
	startAs(t, executable, n)
	b := callersOf(n)[0]
	var got messageTotal
	for got.Count < d.Pending.Count {
		awaitTrue(t, fmt.Sprintf("message %d of %d", got.Count+1, d.Pending.Count), func() bool { return consume(t, b, &got) })
	}
	awaitTrue(t, "the end of throttling", func() bool { return !throttled(t, b, sendRequest(stuckQueue, "new")) })
	consume(t, b, &got)
	if got.add("new", -1); got != d.Pending {
		t.Errorf("got %+v, want %+v", got, d.Pending)
	}
	peak := peakResident(t, n)
	if d.FreeDisk == 0 && peak > maxResident {
		t.Errorf("got more than %d MiB of resident memory", maxResident>>20)
	}
	t.Logf("%d messages, at most %d MiB of resident memory", got.Count, peak>>20)
}

// unpack extracts the directory and returns a node for it, with as much free disk space as the old release had.
func (d stuckDirectory) unpack(t *testing.T) *fault.Node {
	t.Helper()
	var disk *fault.Disk
	dir := t.TempDir()
	if d.FreeDisk > 0 {
		disk = newDisk(t, stuckDiskSize)
		dir = disk.Path()
	}
	n := newNode(t, filepath.Join(dir, "data"), d.Flags...)
	replaceDir(t, n, openZip(t, stuckPath(d.Name, ".zip")))
	if disk != nil {
		syscall.Sync() // the file system reserves more for unwritten files than they take
		testenv.Must(t, disk.Fill(d.FreeDisk))
	}
	return n
}

// consume receives and deletes the messages of stuckQueue until it is empty, and reports whether it had any.
func consume(t *testing.T, b caller, total *messageTotal) bool {
	t.Helper()
	var mu sync.Mutex
	before := total.Count
	inParallel(t, 4, func(int) error {
		for {
			response, err := b.call(queueRequest("ReceiveMessage", stuckQueue, "MaxNumberOfMessages", 10, "VisibilityTimeout", 3600))
			if err != nil {
				return err
			}
			var received struct {
				Messages []struct{ Body, ReceiptHandle string }
			}
			if err := json.Unmarshal(response, &received); err != nil || len(received.Messages) == 0 {
				return err
			}
			var entries []object
			mu.Lock()
			for i, m := range received.Messages {
				total.add(m.Body, 1)
				entries = append(entries, object{"Id": fmt.Sprint(i), "ReceiptHandle": m.ReceiptHandle})
			}
			mu.Unlock()
			if _, err := b.call(queueRequest("DeleteMessageBatch", stuckQueue, "Entries", entries)); err != nil {
				return err
			}
		}
	})
	return total.Count > before
}

// throttled sends r and reports whether it was throttled. Any other error fails the test.
func throttled(t *testing.T, b caller, r request) bool {
	t.Helper()
	a, err := b.do(r)
	testenv.Must(t, err)
	if a.Status != http.StatusOK && a.Status != http.StatusTooManyRequests && !strings.Contains(a.Body, "Throttl") {
		t.Fatalf("%.200v: got %v", r, a)
	}
	return a.Status != http.StatusOK
}
