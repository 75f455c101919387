package wal

// engine stores the records of a Log in files. The implementation is tidwall/wal; tests wrap it to inject failures. Log
// serializes all calls except remove. After any method except read has failed, only rest may be called.
type engine interface {
	// bounds returns the indexes of the oldest and newest record. If the log is empty, first is the next index and last
	// is first-1.
	bounds() (first, last uint64)

	// stage adds a record to the batch. It copies the record.
	stage(index uint64, record []byte)
	// flush writes the batch, whose first index is last+1.
	flush() error
	// sync makes all flushed records durable, including the directory entries of new files.
	sync() error

	// read returns the record at index, which must be within bounds. The caller may keep the slice.
	read(index uint64) ([]byte, error)

	// segmentAfter returns the first index of the segment after the one with an entry, or 0 if there is none.
	segmentAfter(index uint64) uint64

	// endSegment starts a new segment, unless the active one is empty. All records must have been synced.
	endSegment() error

	// forget drops leading segments that have no entry above limit, but keeps at least retain bytes of the whole
	// segments that have no entry above target. It returns the dropped segments. remove deletes their files, and may
	// run concurrently with other calls.
	forget(limit, target uint64, retain int64) ([]segment, error)
	remove(forgotten []segment) error

	// truncateBack durably removes the records after last, which must be within bounds.
	truncateBack(last uint64) error

	// size returns the total size of the segments in bytes.
	size() int64

	// rest waits for background writes to finish. After an error, it is called instead of close.
	rest()
	close() error
}

// segment describes one log file of consecutive records.
type segment struct {
	name  string // file name within the log directory
	first uint64 // index of its first record
	size  int64  // bytes
	skip  int    // offset of the record first; only skipCovered sets it
}
