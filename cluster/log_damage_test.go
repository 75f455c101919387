package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"holdfast.internal/cluster/recovery"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// The messages of a damageTemplate with these numbers are in its snapshot and after it.
const coveredMessage, uncoveredMessage = 5, 71

// damageLogEntry flips a bit in the log entry of a message that damageNodes.send has sent.
func damageLogEntry(t *testing.T, dir string, message int) {
	t.Helper()
	path := filepath.Join(dir, wal.LogDir, fmt.Sprintf("%020d", 1))
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	at := bytes.Index(data, fmt.Appendf(nil, "%036d", message))
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	testenv.Must(t, err)
	_, err = f.WriteAt([]byte{data[at] ^ 1}, int64(at))
	testenv.Must(t, errors.Join(err, f.Close()))
}

func TestOnlyLogDamageAfterTheSnapshotPreventsRecovery(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, false)
	for message, want := range map[int]error{coveredMessage: nil, uncoveredMessage: wal.ErrCorrupt} {
		dir := t.TempDir()
		testenv.Must(t, os.CopyFS(dir, os.DirFS(template.dirs[0])))
		intact, err := store.Survey(dir)
		testenv.Must(t, err)
		damageLogEntry(t, dir, message)
		testenv.Must(t, store.ReadState(t.Context(), dir, func(_ raftfsm.View, loss error) error {
			if !errors.Is(loss, want) {
				t.Errorf("message %d: export: got the loss %v, want %v", message, loss, want)
			}
			return nil
		}))
		if got, err := store.Survey(dir); !errors.Is(err, want) || err == nil && got.Index != intact.Index {
			t.Errorf("message %d: survey: got entry %d, %v; want %d, %v", message, got.Index, err, intact.Index, want)
		}
		if got, err := store.Survey(dir); err == nil && !recovery.Needed(store.SurveyedDir{CoveredDamage: got.CoveredDamage, Voters: []string{""}}) {
			t.Errorf("message %d: a single node with that damage could neither start nor be recovered", message)
		}
		if got, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{}); !errors.Is(err, want) || err == nil && got.Index != intact.Index {
			t.Errorf("message %d: recover: got entry %d, %v; want %d, %v", message, got.Index, err, intact.Index, want)
		}
	}
}

func TestScrubRepairsTheLog(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, false)
	for _, message := range []int{coveredMessage, uncoveredMessage} {
		synctest.Test(t, func(t *testing.T) {
			c := template.start(t)
			for i := range c.list {
				damageLogEntry(t, c.configs[i].DataDir, message)
			}
			for i := range c.list {
				c.awaitRepair(i)
			}
			c.send(0, 1)
			for i := range c.list {
				if !c.restart(i) {
					t.Fatalf("node %d does not start after the repair", i)
				}
			}
			c.checkBodies(0, c.sent)
		})
	}
}
