package importer

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
)

// ErrJournal wraps the errors returned when the journal file cannot be used for this import.
var ErrJournal = errors.New("progress file")

// journal is the import's progress file. Each JSON line is a note that supersedes earlier notes with the same name. The
// file is synced only on close: a note lost in a power failure causes duplicate messages, never lost messages.
type journal struct {
	file   *os.File
	digest uint64
	notes  map[string]note
}

// note records the import progress of one queue or topic.
type note struct {
	Name       string `json:"name"`
	Digest     uint64 `json:"digest"`               // hash of the export's messages (plan.digest)
	Unfinished bool   `json:"unfinished,omitempty"` // created by the import, but some attributes are not set yet

	// The remaining fields apply only to queues.
	Target  string `json:"target,omitempty"`  // ARN and creation time of the queue on the target broker
	Nonce   string `json:"nonce,omitempty"`   // random prefix of the deduplication IDs
	Done    int    `json:"done,omitempty"`    // messages that the broker has accepted or rejected
	Refused int    `json:"refused,omitempty"` // how many of the Done messages were rejected
}

// openJournal opens or creates the journal for the export whose messages have the given digest, and locks the file.
func openJournal(path string, digest uint64) (*journal, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrJournal, err)
	}
	// Other Flock errors are ignored, so that an import also works on a file system without locks.
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("another import is using the progress file %s", path), file.Close())
	}
	j := &journal{file: file, digest: digest, notes: map[string]note{}}
	if err := j.load(); err != nil {
		return nil, errors.Join(fmt.Errorf("%w %s: %w", ErrJournal, path, err), file.Close())
	}
	return j, nil
}

// load reads all notes, and truncates the file if its last note was only partly written.
func (j *journal) load() error {
	lines := bufio.NewReader(j.file)
	var size int64
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err != nil && (size > 0 || len(line) == 0) {
			return j.file.Truncate(size)
		}
		var n note
		if err != nil || json.Unmarshal(line, &n) != nil || n.Name == "" || n.Digest == 0 {
			return errors.New("the file is corrupt or is not a progress file")
		}
		if n.Done > 0 && n.Digest != j.digest {
			return errors.New("the file belongs to an export with different messages")
		}
		j.notes[n.Name] = n
		size += int64(len(line))
	}
}

// get returns the note for name. If there is none for this export's digest, the result has a new nonce.
func (j *journal) get(name string) note {
	n := j.notes[name]
	if n.Name == "" || n.Digest != j.digest {
		n.Name, n.Digest, n.Nonce = name, j.digest, rand.Text()
	}
	return n
}

// update applies change to the note for name and appends the result to the file.
func (j *journal) update(name string, change func(*note)) error {
	n := j.get(name)
	change(&n)
	j.notes[name] = n
	if err := json.NewEncoder(j.file).Encode(n); err != nil {
		return fmt.Errorf("write the progress file: %w", err)
	}
	return nil
}

func (j *journal) setUnfinished(name string, unfinished bool) error {
	return j.update(name, func(n *note) { n.Unfinished = unfinished })
}

func (j *journal) close() error { return errors.Join(j.file.Sync(), j.file.Close()) }
