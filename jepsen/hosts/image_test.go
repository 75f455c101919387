//go:build linux

package hosts_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// overlay mounts and returns an overlay directory with image as its lower layer, like a container's root.
func overlay(t *testing.T, image string) string {
	t.Helper()
	layers, merged := memoryDir(t), t.TempDir()
	upper, work := filepath.Join(layers, "upper"), filepath.Join(layers, "work")
	testenv.Must(t, errors.Join(os.Mkdir(upper, 0o700), os.Mkdir(work, 0o700)))
	mount(t, "overlay", merged, "overlay", 0, fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s,redirect_dir=off", image, upper, work))
	return merged
}

func TestDataInLowerLayer(t *testing.T) {
	if !isolated(t) {
		return
	}
	image := start(t, fault.Options{DataDir: memoryDir(t), Flags: snapshotOften})
	sendOne(t, image.Endpoint())
	image.awaitSnapshot()
	image.stop()

	n := start(t, fault.Options{DataDir: overlay(t, image.DataDir()), Flags: snapshotOften})
	sendOne(t, n.Endpoint())
	n.awaitSnapshot()
	n.stop()
	testenv.Must(t, n.Restart(t.Context()))
	n.expectMessages(2)
}

// A member that receives a snapshot resets its log, even if the log is in an overlay's lower layer.
func TestLogInLowerLayerIsReset(t *testing.T) {
	if !isolated(t) {
		return
	}
	const members = "n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3"
	var nodes []node
	for i := range 3 {
		small := t.TempDir() // log retention is limited to a tenth of the disk
		mount(t, "tmpfs", small, "tmpfs", 0, "size=128m")
		nodes = append(nodes, launchMember(t, i, members, small))
	}
	awaitReady(nodes...)
	nodes[2].stop()

	q, body := openQueue(t, nodes[0].Endpoint(), "q"), strings.Repeat("x", 1<<20)
	missed, sent := nodes[0].status().Groups[0].Applied, 0
	for _, n := range nodes[:2] {
		for n.status().Groups[0].First <= missed+1 {
			for range 5 {
				testenv.Must(t, q.send(body))
				sent++
			}
			n.awaitSnapshot()
		}
	}

	late := launchMember(t, 2, members, overlay(t, nodes[2].DataDir()))
	late.expectMessages(sent)
	testenv.Must(t, q.send("behind the snapshot"))
	late.expectMessages(sent + 1)
	late.stop()
	testenv.Must(t, late.Restart(t.Context()))
	late.expectMessages(sent + 1)
}

func TestReadOnlyRoot(t *testing.T) {
	if !isolated(t) {
		return
	}
	data := memoryDir(t)
	const thisMount = unix.MS_REMOUNT | unix.MS_BIND // affects only this namespace's mount, not the file system
	if err := unix.Mount("", "/", "", thisMount|unix.MS_RDONLY, ""); err != nil {
		t.Skipf("cannot make the root read-only: %v", err)
	}
	t.Cleanup(func() { testenv.Must(t, unix.Mount("", "/", "", thisMount, "")) })
	t.Chdir("/")

	n := start(t, fault.Options{DataDir: data, Env: []string{"HOME=/", "TMPDIR=/"}, Flags: snapshotOften})
	sendOne(t, n.Endpoint())
	n.awaitSnapshot()
	n.stop()
	testenv.Must(t, n.Restart(t.Context()))
	n.expectMessages(1)
}
