package wal

import (
	"errors"
	"path/filepath"
	"testing"
	"time"
)

// startStore calls StartStore for a range of entries, and returns a channel that receives the result of their sync.
func startStore(t *testing.T, l *Log, from, to uint64) <-chan error {
	t.Helper()
	synced := make(chan error, 1)
	if err := l.StartStore(entries(from, to, 1, 100), func(err error) { synced <- err }); err != nil {
		t.Fatal(err)
	}
	return synced
}

func TestStartStoreLetsOnlyReadersPassItsSync(t *testing.T) {
	for name, change := range map[string]func(*Log) error{
		"store":          func(l *Log) error { return l.StoreLog(entry(10, 1, 100)) },
		"start to store": func(l *Log) error { return l.StartStore(entries(10, 10, 1, 100), func(error) {}) },
		"cut the back":   func(l *Log) error { return l.DeleteRange(5, 9) },
		"cut the front":  func(l *Log) error { return l.DeleteRange(1, 5) },
		"reset":          func(l *Log) error { return l.DeleteRange(1, 9) },
		"close":          (*Log).Close,
	} {
		t.Run(name, func(t *testing.T) {
			l := openLog(t, filepath.Join(t.TempDir(), "wal"), LogOptions{})
			e := &hangingEngine{engine: l.engine, syncing: make(chan struct{}, 2), release: make(chan struct{})}
			l.engine = e
			synced := startStore(t, l, 1, 9)
			<-e.syncing
			if l.Busy() == 0 {
				t.Error("Busy does not show the sync")
			}
			written, changed := l.Written(), make(chan error, 1)
			go func() { changed <- change(l) }()
			time.Sleep(20 * time.Millisecond) // give the change time to run, in case it wrongly skips the wait
			if len(synced) > 0 || len(changed) > 0 || l.Written() != written {
				t.Error("the sync was not waited for")
			}
			checkBounds(t, l, 1, 9)
			checkEntry(t, l, entry(9, 1, 100))
			close(e.release)
			if err := errors.Join(<-synced, <-changed, l.Close()); err != nil || l.Busy() != 0 {
				t.Errorf("after the sync: got %v and Busy %v", err, l.Busy())
			}
		})
	}
}

func TestStartStoreStopsTheLogAtTheFirstError(t *testing.T) {
	for _, call := range []string{"flush", "sync"} {
		t.Run(call, func(t *testing.T) {
			l, e, fatal := failing(t, call)
			refused := func(index uint64) error {
				return l.StartStore(entries(index, index, 1, 100), func(error) { t.Error("a sync followed an error") })
			}
			var err error
			if call == "sync" {
				err = <-startStore(t, l, 51, 51)
			} else {
				err = refused(51)
				checkBounds(t, l, 1, 50)
			}
			if !errors.Is(err, errDisk) || len(*fatal) != 1 {
				t.Errorf("got %v and Fatal with %v, want the disk's error from both", err, *fatal)
			}
			if err := refused(52); !errors.Is(err, errDisk) || e.hits != 1 {
				t.Errorf("the next one: got %v after %d calls of the disk, want its error of the only one", err, e.hits)
			}
		})
	}
}
