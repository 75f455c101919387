//go:build linux

package hosts_test

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// sharedDir is a FUSE file system that mimics a directory shared into a virtual machine: it counts space in small
// blocks, but reports a large preferred I/O size.
type sharedDir struct {
	fuse.RawFileSystem
	free    atomic.Uint64 // bytes
	syncDir fuse.Status
}

func (s *sharedDir) StatFs(_ <-chan struct{}, _ *fuse.InHeader, out *fuse.StatfsOut) fuse.Status {
	const block = 4096
	free := s.free.Load() / block
	*out = fuse.StatfsOut{Bsize: 256 * block, Frsize: block, Blocks: 1 << 20, Bfree: free, Bavail: free, NameLen: 255}
	return fuse.OK
}

func (s *sharedDir) FsyncDir(<-chan struct{}, *fuse.FsyncIn) fuse.Status { return s.syncDir }

// mount mounts the file system and returns its path. Only other processes may use it, because a process that serves its
// own FUSE requests can deadlock.
func (s *sharedDir) mount(t *testing.T) string {
	t.Helper()
	root, err := fs.NewLoopbackRoot(memoryDir(t))
	testenv.Must(t, err)
	s.RawFileSystem = fs.NewNodeFS(root, &fs.Options{})
	dir := t.TempDir()
	server, err := fuse.NewServer(s, dir, &fuse.MountOptions{Name: "shared", DirectMountStrict: true})
	if err != nil {
		t.Skipf("cannot mount FUSE: %v", err)
	}
	go server.Serve()
	t.Cleanup(func() { testenv.Must(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	return dir
}

func TestReserveWithOddBlocks(t *testing.T) {
	if !isolated(t) {
		return
	}
	var directory sharedDir
	directory.free.Store(1 << 30)
	n := start(t, fault.Options{DataDir: directory.mount(t)})
	if got := n.status().Disk.FreeBytes; got != 1<<30 {
		t.Fatalf("got %d free bytes, want %d", got, 1<<30)
	}
	directory.free.Store(8 << 20)
	await(t, "sends to be held back", func() bool { return slices.Contains(n.status().SendsHeld, "disk") })
	directory.free.Store(1 << 30)
	sendOne(t, n.Endpoint())
}

func TestDirectoryWithoutSync(t *testing.T) {
	if !isolated(t) {
		return
	}
	for _, response := range []fuse.Status{fuse.EINVAL, fuse.ENOTSUP} {
		dir := (&sharedDir{syncDir: response}).mount(t)
		for _, data := range []string{dir, filepath.Join(dir, "new")} {
			n := newNode(t, fault.Options{DataDir: data})
			if err := n.Restart(t.Context()); !errors.Is(err, fault.ErrEnded) {
				t.Fatalf("got %v, want the node to end", err)
			}
			for _, want := range []string{"fuse.shared at ", "could lose acknowledged messages", "--data"} {
				if !strings.Contains(n.Output(), want) {
					t.Errorf("%v: the node does not say %q", response, want)
				}
			}
		}
	}
}
