package cluster

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/wal"
)

// recordOnDisk runs a node on disk until it has recorded one visible message, and stops it.
func recordOnDisk(t *testing.T, encrypt bool) (Config, metricstore.Minute) {
	c := bubbleConfig()
	c.InMemory, c.DataDir, c.NodeName, c.DiskReserve = nil, t.TempDir(), "n1", 1
	c.Metrics, c.Encrypt, c.Keyring = []metricrecorder.Part{sqsmetrics.Part()}, encrypt, masterKeys(t, oldMasterKey)
	n := start(t, c)
	createQueue(t, n)
	send(t, n, "a", 0)
	minute := metricstore.MinuteOf(n.Now(), time.Minute)
	time.Sleep(3 * time.Minute)
	stop(t, n)
	return c, minute
}

func masterKeys(t *testing.T, keys string) *keyring.Ring {
	ring, err := keyring.Parse(keys)
	if err != nil {
		t.Fatal(err)
	}
	return ring
}

func visibleIn(n *Node, minute metricstore.Minute) float64 {
	dimensions := []metricstore.Dimension{{Name: "QueueName", Value: queue.Name}}
	m := metricstore.Metric{Account: queue.Account, Namespace: "AWS/SQS", Name: visibleMetric, Dimensions: dimensions}
	return n.MetricStore().Read(m, minute, 1, 1)[0].Points[0].Sum
}

func TestMetricHistorySurvivesARestartAndAKeyRotation(t *testing.T) {
	for _, encrypt := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, minute := recordOnDisk(t, encrypt)
			data, err := os.ReadFile(filepath.Join(c.DataDir, metricHistoryFile))
			if readable := bytes.Contains(data, []byte(queue.Account+"\x00"+queue.Name)); err != nil || readable == encrypt {
				t.Errorf("encrypted %v: got a readable queue name %v, error %v", encrypt, readable, err)
			}
			for _, keys := range []string{newMasterKey + "\n" + oldMasterKey, newMasterKey} {
				c.Keyring = masterKeys(t, keys)
				n := start(t, c)
				if got := visibleIn(n, minute); got != 1 {
					t.Errorf("encrypted %v: got %v visible messages, want 1", encrypt, got)
				}
				stop(t, n)
			}
		})
	}
}

func TestNewLogStartsANewMetricHistory(t *testing.T) {
	for name, replace := range map[string]func(t *testing.T, dir string) error{
		"recovered": func(t *testing.T, dir string) error {
			_, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{})
			return err
		},
		"emptied": func(_ *testing.T, dir string) (err error) {
			for _, name := range []string{wal.LogDir, wal.SnapshotDir, wal.SegmentDir, wal.StableFile, store.CommittedFile} {
				err = cmp.Or(err, os.RemoveAll(filepath.Join(dir, name)))
			}
			return err
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, minute := recordOnDisk(t, false)
			if err := replace(t, c.DataDir); err != nil {
				t.Fatal(err)
			}
			if got := visibleIn(start(t, c), minute); got != 0 {
				t.Errorf("%s: got %v visible messages from the old history", name, got)
			}
		})
	}
}
