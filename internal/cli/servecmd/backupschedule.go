package servecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/cluster/backup"
)

// backupFlags holds the serve flags that configure scheduled backups.
type backupFlags struct {
	BackupEvery time.Duration `default:"0s" placeholder:"DURATION" help:"Interval between scheduled backups, such as 1h (default: no scheduled backups)."`
	BackupDir   string        `type:"path" placeholder:"DIR" help:"Directory for scheduled backups, preferably on another disk."`
	BackupKeep  int           `default:"48" placeholder:"N" help:"Number of scheduled backups to keep (default: ${default})."`
}

func (f *backupFlags) checkBackups() error {
	switch {
	case (f.BackupEvery == 0) != (f.BackupDir == ""):
		return errors.New("--backup-every and --backup-dir must be set together")
	case f.BackupEvery != 0 && f.BackupEvery < time.Second:
		return fmt.Errorf("--backup-every %v: must be at least 1s", f.BackupEvery)
	case f.BackupKeep < 1:
		return fmt.Errorf("--backup-keep %d: must be at least 1", f.BackupKeep)
	}
	return nil
}

// backupStopTimeout is how long shutdown waits for a running backup to remove its partial file. The wait is bounded
// because the backup directory may be on a hung mount.
const backupStopTimeout = 500 * time.Millisecond

// startBackups starts scheduled backups and returns a function that reports their status, or nil if they are disabled.
func (b *broker) startBackups(f *serveFlags) func() backup.Status {
	if f.BackupEvery == 0 {
		return nil
	}
	schedule := &backup.Schedule{
		Dir: f.BackupDir, Every: f.BackupEvery, Keep: f.BackupKeep,
		Node: f.Node, ClusterID: func() string { return b.node.Status().ClusterID }, Open: b.node.Backup,
		DataDir: f.Data, DiskReserve: int64(f.DiskReserve), Now: time.Now, Logger: b.log,
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		schedule.Run(ctx)
	}()
	b.stopBackups = func() {
		cancel()
		select {
		case <-ended:
		case <-time.After(backupStopTimeout):
		}
	}
	return schedule.Status
}
