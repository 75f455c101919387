package wal

import (
	"errors"
	"fmt"
	"strings"
)

var (
	// ErrCorrupt means that data on disk differs from what was written, in a way that a crash cannot explain. Nothing
	// was changed. The message names the file and offset. The node must not be started without its data.
	ErrCorrupt = errors.New("corrupt data on disk")

	// ErrFormat means that data on disk has a format that this release cannot read, including encrypted data without a
	// key and plain data with one. The data is not damaged, and nothing was changed.
	ErrFormat = errors.New("unsupported format")

	// ErrDamagedBody means that one message body on disk is corrupt. Other bodies are unaffected.
	ErrDamagedBody = errors.New("damaged body")

	// ErrNoData means that a directory is not a node's data directory.
	ErrNoData = errors.New("not a Holdfast data directory")

	// ErrLocked means that another process has the data directory open. Nothing was changed.
	ErrLocked = errors.New("another process is using this data directory")

	// ErrClosed is returned by calls after Close, which have no effect.
	ErrClosed = errors.New("closed")

	// ErrStaleSnapshot is returned by a sink's Close if a newer snapshot became durable first. The stale snapshot has
	// been removed.
	ErrStaleSnapshot = errors.New("a newer snapshot exists")
)

// advice is the instruction to the operator that ends every corruption message.
const advice = "do not change or delete this directory"

// withoutAdvice returns the text of err without the advice suffix, for damage that a running node repairs itself.
func withoutAdvice(err error) string { return strings.ReplaceAll(err.Error(), "; "+advice, "") }

// corrupt returns an ErrCorrupt with the file and offset, so that an operator can find the damage in a hex editor.
func corrupt(path string, offset int64, format string, args ...any) error {
	return fmt.Errorf("%w: %s at offset %d: %s; %s", ErrCorrupt, path, offset, fmt.Sprintf(format, args...), advice)
}

// ErrCommitted means that entries known to be committed are missing from the log, or would have to be truncated.
// Nothing was truncated.
var ErrCommitted = errors.New("committed entries would be lost")
