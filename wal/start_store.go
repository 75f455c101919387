package wal

import "github.com/hashicorp/raft"

// StartStore is like StoreLogs, but returns as soon as the entries are written, before they are synced. Readers see
// them immediately, although a power loss could still remove them. Unless it returns an error, a goroutine syncs the
// entries and then calls synced, with nil if they are durable. entries must not be empty.
//
// Calls that modify or close the log wait until the sync ends. At most one batch can therefore be torn, which is how
// OpenLog distinguishes a power loss from corruption.
func (l *Log) StartStore(entries []*raft.Log, synced func(error)) error {
	l.storing.start(l.sinceOpened())
	defer l.storing.stop()
	l.writing.Lock()
	if err := l.append(entries); err != nil {
		l.writing.Unlock()
		l.raise()
		return err
	}
	l.publish(entries)
	l.syncing.start(l.sinceOpened())
	go func() { synced(l.finishStore()) }()
	return nil
}

// finishStore syncs the entries that StartStore wrote, and unlocks l.writing, which StartStore left locked.
func (l *Log) finishStore() error {
	err := l.sync()
	l.syncing.stop()
	l.writing.Unlock()
	if err != nil {
		l.raise()
	}
	return err
}
