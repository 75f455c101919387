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

// ErrJournal marks the errors of a journal that cannot be used for this import.
var ErrJournal = errors.New("progress file")

// journal is a file of JSON lines, each a note that replaces the earlier ones of its name.
// Notes are synced only at the end: one that a power cut takes causes duplicates, never a loss.
type journal struct {
	file   *os.File
	digest uint64
	notes  map[string]note
}

// note is how far the import of a queue or topic is.
type note struct {
	Name       string `json:"name"`
	Digest     uint64 `json:"digest"`               // of the plan
	Unfinished bool   `json:"unfinished,omitempty"` // the import has made it, and not set all attributes

	// Of a queue:
	Target  string `json:"target,omitempty"`  // its ARN and time of creation
	Nonce   string `json:"nonce,omitempty"`   // begins its deduplication ids
	Done    int    `json:"done,omitempty"`    // messages that the broker has answered for
	Refused int    `json:"refused,omitempty"` // of those
}

// openJournal opens or makes the journal for the messages of a digest, and locks it.
func openJournal(path string, digest uint64) (*journal, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrJournal, err)
	}
	// A file system without locks is no reason to refuse.
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("another import is using the progress file %s", path), file.Close())
	}
	j := &journal{file: file, digest: digest, notes: map[string]note{}}
	if err := j.load(); err != nil {
		return nil, errors.Join(fmt.Errorf("%w %s: %w", ErrJournal, path, err), file.Close())
	}
	return j, nil
}

// load reads all notes, and cuts off a last one that was written in part.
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

// get returns the note of a name, or a first one.
func (j *journal) get(name string) note {
	n := j.notes[name]
	if n.Name == "" || n.Digest != j.digest {
		n.Name, n.Digest, n.Nonce = name, j.digest, rand.Text()
	}
	return n
}

// update changes the note of a name and writes it down.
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
