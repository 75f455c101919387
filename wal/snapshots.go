package wal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/failpoint"
	"holdfast.internal/internal/lib/encryption"
)

var _ raft.SnapshotStore = (*Snapshots)(nil)

// Each snapshot is a directory named <term>-<index>-<unique> that contains metaFile, stateFile and optionally
// manifestFile. The directory's name ends in tmpSuffix until the snapshot is complete.
const (
	metaFile  = "meta.json"
	stateFile = "state.bin"
	tmpSuffix = ".tmp"
)

// The versions of meta.json.
const (
	plainMetaFormat     = 1
	encryptedMetaFormat = 2 // the state and the bodies are encrypted
)

// SnapshotOptions is the configuration of Snapshots; the zero value is usable.
type SnapshotOptions struct {
	// Logger reports snapshots that were removed or could not be removed. Default: none.
	Logger *slog.Logger
	// Segments stores the bodies that snapshots refer to, and must be newly opened. If it is nil, only the state of
	// such a snapshot can be read (see Open).
	Segments *Segments
	// NoSync disables fsync. Use it only for a directory that is never opened again.
	NoSync bool
	// Key encrypts the state, and must equal the Key of Segments. A missing or unexpected key is ErrFormat, and a wrong
	// key is ErrCorrupt. Default: not encrypted.
	Key *encryption.Key

	files files // replaced by tests
}

func (o SnapshotOptions) withDefaults() SnapshotOptions {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.files == nil {
		o.files = osFiles{}
	}
	if o.NoSync {
		o.files = unsyncedFiles{o.files}
	}
	return o
}

// snapshotMeta is the content of meta.json. Checksums are xxhash64 in hexadecimal.
type snapshotMeta struct {
	Format             int                `json:"format"`
	Version            int                `json:"version"` // raft.SnapshotVersion
	ID                 string             `json:"id"`
	Index              uint64             `json:"index"`
	Term               uint64             `json:"term"`
	Configuration      raft.Configuration `json:"configuration"`
	ConfigurationIndex uint64             `json:"configuration_index"`
	Size               int64              `json:"size"`                // size of state.bin in bytes
	Checksum           string             `json:"checksum"`            // checksum of state.bin
	Manifest           string             `json:"manifest,omitempty"`  // checksum of the manifest, if there is one
	Encrypted          []byte             `json:"encrypted,omitempty"` // encrypted plainState, if the snapshot is encrypted
	MetaChecksum       string             `json:"meta_checksum"`       // checksum of this struct with this field empty
}

func (m snapshotMeta) isEncrypted() bool { return len(m.Encrypted) > 0 }

// format returns the value that Format must have, given the other fields.
func (m snapshotMeta) format() int {
	if m.isEncrypted() {
		return encryptedMetaFormat
	}
	return plainMetaFormat
}

func (m snapshotMeta) checksum() (string, error) {
	m.MetaChecksum = ""
	b, err := json.Marshal(m)
	return formatChecksum(xxhash.Sum64(b)), err
}

// encode returns the bytes of meta.json.
func (m snapshotMeta) encode() ([]byte, error) {
	b, err := json.MarshalIndent(m, "", "  ")
	return append(b, '\n'), err
}

func formatChecksum(sum uint64) string { return fmt.Sprintf("%016x", sum) }

// finishedSnapshot is a snapshot that is complete and durable.
type finishedSnapshot struct {
	snapshotMeta
	plain    plainState
	segments []*bodySegment // segments in the manifest; the snapshot holds a reference to each

	substitutes substitutes
}

// raftMeta returns the metadata for Raft. Its Size is that of the stream that Open returns.
func (f finishedSnapshot) raftMeta() *raft.SnapshotMeta {
	size := f.plain.size
	if f.Manifest != "" {
		size = f.transferSize()
	}
	return &raft.SnapshotMeta{
		Version: raft.SnapshotVersion(f.Version), ID: f.ID, Index: f.Index, Term: f.Term,
		Configuration: f.Configuration, ConfigurationIndex: f.ConfigurationIndex, Size: size,
	}
}

// older reports whether m precedes n, by index and then by term.
func (m snapshotMeta) older(n snapshotMeta) bool {
	return m.Index < n.Index || m.Index == n.Index && m.Term < n.Term
}

// Snapshots is the Raft snapshot store. It is safe for concurrent use.
//
// Only the newest snapshot is kept. There is no fallback to an older one if the newest is damaged or the state machine
// rejects it, because the log no longer reaches back to the older state. Once damage is found, List and Open return
// ErrCorrupt until a new snapshot replaces the damaged one.
type Snapshots struct {
	dir     string
	options SnapshotOptions

	mu     sync.Mutex
	newest *finishedSnapshot // nil if there is no snapshot
	serial uint64            // last serial used in a snapshot's name

	damage atomic.Pointer[error] // damage found in the newest snapshot; written under mu
}

// OpenSnapshots opens the store in dir, creating dir if necessary; its parent must exist. It fully verifies the newest
// snapshot, and returns ErrCorrupt if that is damaged. It then removes older and unfinished snapshots.
func OpenSnapshots(dir string, o SnapshotOptions) (*Snapshots, error) {
	s := &Snapshots{dir: dir, options: o.withDefaults()}
	if err := s.open(); err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	return s, nil
}

func (s *Snapshots) open() error {
	if segments := s.options.Segments; segments != nil && segments.options.Key != s.options.Key {
		return errors.New("the snapshots and the segments have different keys")
	}
	if err := makeDir(s.options.files, s.dir); err != nil {
		return err
	}
	names, err := snapshotNames(s.dir)
	if err != nil {
		return err
	}
	finished := sortedSnapshots(names)
	if len(finished) > 0 {
		if err := s.openNewest(finished[0]); err != nil {
			return err
		}
	}
	for _, name := range names {
		s.serial = max(s.serial, name.serial)
		if len(finished) > 0 && name == finished[0] {
			continue
		}
		if err := s.remove(name.text); err != nil {
			return err
		}
		s.options.Logger.Info("removed an old or unfinished snapshot", "snapshot", name.text)
	}
	if s.options.Segments == nil {
		return nil
	}
	return s.options.Segments.removeOrphans()
}

// openNewest verifies the newest snapshot, and opens its segments.
func (s *Snapshots) openNewest(name snapshotName) error {
	m, err := readMeta(s.dir, name)
	if err != nil {
		return err
	}
	plain, err := m.plainState(s.dir, s.options.Key)
	if err != nil {
		return err
	}
	if err := verifyState(s.statePath(m.ID), m); err != nil {
		return err
	}
	segments, err := s.openManifest(m)
	if err != nil {
		return err
	}
	s.newest = &finishedSnapshot{snapshotMeta: m, plain: plain, segments: segments}
	return nil
}

// openManifest opens the segments of a snapshot.
func (s *Snapshots) openManifest(m snapshotMeta) ([]*bodySegment, error) {
	if m.Manifest == "" || s.options.Segments == nil {
		return nil, nil
	}
	bodies, err := readManifest(filepath.Join(s.dir, m.ID), m.Manifest)
	if err != nil {
		return nil, err
	}
	return s.options.Segments.adopt(bodies.Segments)
}

// remove deletes a finished or unfinished snapshot. It first adds tmpSuffix, so that a partly deleted snapshot never
// looks complete. If the directory cannot be renamed, a sync ensures that the newer snapshot is durable, so the remains
// are never read.
func (s *Snapshots) remove(name string) error {
	path := filepath.Join(s.dir, name)
	if unfinished := strings.TrimSuffix(path, tmpSuffix) + tmpSuffix; unfinished != path {
		err := s.options.files.rename(path, unfinished)
		if immovable(err) {
			err = s.options.files.syncDir(s.dir)
		} else {
			path = unfinished
		}
		if err != nil {
			return fmt.Errorf("remove snapshot: %w", err)
		}
	}
	if err := s.options.files.removeAll(path); err != nil {
		return fmt.Errorf("remove snapshot: %w", err)
	}
	return nil
}

// pace runs write through Segments.pace, because state writes also share the disk with the log and must end on Stop.
func (s *Snapshots) pace(write func() error) error {
	if s.options.Segments == nil {
		return write()
	}
	return s.options.Segments.pace(write)
}

func (s *Snapshots) statePath(id string) string { return filepath.Join(s.dir, id, stateFile) }

// snapshotName is the parsed name of a snapshot's directory.
type snapshotName struct {
	text                string
	term, index, serial uint64
	tmp                 bool
}

// snapshotNames lists the snapshots in dir, including unfinished ones. Other files are ignored.
func snapshotNames(dir string) ([]snapshotName, error) {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var names []snapshotName
	for _, entry := range found {
		if name, ok := parseSnapshotName(entry.Name()); ok {
			names = append(names, name)
		}
	}
	return names, nil
}

func parseSnapshotName(text string) (snapshotName, bool) {
	id, tmp := strings.CutSuffix(text, tmpSuffix)
	parts := strings.Split(id, "-")
	if len(parts) != 3 {
		return snapshotName{}, false
	}
	var numbers [3]uint64
	for i, part := range parts {
		n, err := strconv.ParseUint(part, 10, 64)
		if err != nil {
			return snapshotName{}, false
		}
		numbers[i] = n
	}
	return snapshotName{text: text, term: numbers[0], index: numbers[1], serial: numbers[2], tmp: tmp}, true
}

func snapshotID(term, index, serial uint64) string {
	return fmt.Sprintf("%d-%d-%d", term, index, serial)
}

// sortedSnapshots returns the finished snapshots, newest first.
func sortedSnapshots(names []snapshotName) []snapshotName {
	finished := slices.DeleteFunc(slices.Clone(names), func(n snapshotName) bool { return n.tmp })
	slices.SortFunc(finished, newestFirst)
	return finished
}

func newestFirst(a, b snapshotName) int {
	switch {
	case a.index != b.index:
		return compareDown(a.index, b.index)
	case a.term != b.term:
		return compareDown(a.term, b.term)
	}
	return compareDown(a.serial, b.serial)
}

func compareDown(a, b uint64) int {
	if a > b {
		return -1
	}
	return 1
}

// readMeta reads and verifies a snapshot's meta.json, and checks the size of its state file.
func readMeta(dir string, name snapshotName) (snapshotMeta, error) {
	var m snapshotMeta
	path := filepath.Join(dir, name.text, metaFile)
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return m, corrupt(path, 0, "the file is missing")
	}
	if err != nil {
		return m, err
	}
	if err := json.Unmarshal(b, &m); err != nil {
		return m, corrupt(path, 0, "%v", err)
	}
	format := m.Format
	m.Format = m.format()
	if sum, err := m.checksum(); err != nil || sum != m.MetaChecksum {
		if err := CheckFormat(path, format, plainMetaFormat, encryptedMetaFormat); err != nil {
			return m, err // an unknown format may have other fields or a different checksum
		}
		return m, corrupt(path, 0, "%v", errChecksum)
	}
	if format != m.Format {
		return m, corrupt(path, 0, "format %d in a file of format %d", format, m.Format)
	}
	// The checksum covers only the decoded values, so compare the bytes too. Decoding would hide a damaged key whose
	// value is 0, or a change of letter case.
	if written, err := m.encode(); err != nil || !bytes.Equal(written, b) {
		return m, corrupt(path, 0, "%v", errChecksum)
	}
	if m.ID != name.text || m.Index != name.index || m.Term != name.term {
		return m, corrupt(path, 0, "it describes snapshot %s", m.ID)
	}
	return m, checkSize(filepath.Join(dir, name.text, stateFile), m.Size)
}

func checkSize(path string, size int64) error {
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return corrupt(path, 0, "the file is missing")
	}
	if err != nil {
		return err
	}
	if info.Size() != size {
		return corrupt(path, min(info.Size(), size), "it has %d bytes, %d were written", info.Size(), size)
	}
	return nil
}

// verifyState reads a whole state file, and checks its size and checksum against m.
func verifyState(path string, m snapshotMeta) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	return verifyOpenState(f, path, m)
}

func verifyOpenState(f io.Reader, path string, m snapshotMeta) error {
	sum := xxhash.New()
	n, err := io.CopyBuffer(sum, struct{ io.Reader }{f}, make([]byte, pieceSize))
	if err != nil {
		return fmt.Errorf("read snapshot %s: %w", m.ID, err)
	}
	if n != m.Size {
		return corrupt(path, min(n, m.Size), "it has %d bytes, %d were written", n, m.Size)
	}
	if got := formatChecksum(sum.Sum64()); got != m.Checksum {
		return corrupt(path, 0, "%v", errChecksum)
	}
	return nil
}

// List returns the newest snapshot, if there is any.
func (s *Snapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.damage.Load(); err != nil {
		return nil, *err
	}
	if s.newest == nil {
		return nil, nil
	}
	return []*raft.SnapshotMeta{s.newest.raftMeta()}, nil
}

// Open verifies a snapshot's state, and returns a reader of exactly Size bytes. The reader stays valid even if the
// snapshot is removed.
//
// Without segments, the reader returns the bytes that were written to the sink. With segments, it returns a transfer
// stream of the state and bodies for another node's sink. It then also has the method StateReader() io.ReadCloser,
// which returns only the state, for a node that restores its own snapshot.
func (s *Snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	finished, f, err := s.openState(id)
	if err != nil {
		return nil, nil, fmt.Errorf("open snapshot %s: %w", id, err)
	}
	err = verifyOpenState(f, s.statePath(id), finished.snapshotMeta)
	if err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		s.noteDamage(id, err)
		if s.options.Segments != nil {
			s.options.Segments.release(finished.segments)
		}
		return nil, nil, errors.Join(fmt.Errorf("open snapshot %s: %w", id, err), f.Close())
	}
	state := decryptState(f, id, s.options.Key)
	if finished.Manifest == "" {
		return finished.raftMeta(), state, nil
	}
	return finished.raftMeta(), newSnapshotReader(s.options.Segments, finished, state), nil
}

// openState opens the state file and takes references to the segments under mu, so that a newer snapshot cannot remove
// them first.
func (s *Snapshots) openState(id string) (finishedSnapshot, *os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.damage.Load(); err != nil {
		return finishedSnapshot{}, nil, *err
	}
	if s.newest == nil || s.newest.ID != id {
		return finishedSnapshot{}, nil, os.ErrNotExist
	}
	f, err := os.Open(s.statePath(id))
	if errors.Is(asDamage(s.statePath(id), err), ErrCorrupt) {
		err = corrupt(s.statePath(id), 0, "%v", errors.Unwrap(err)) // hide ErrNotExist, which means a replaced snapshot
		s.damage.Store(&err)
		return finishedSnapshot{}, nil, err
	}
	if err == nil && s.options.Segments != nil {
		s.options.Segments.hold(s.newest.segments)
	}
	return *s.newest, f, err
}

// Create starts a snapshot, which becomes durable and visible when the sink is closed.
func (s *Snapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configurationIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	if version != raft.SnapshotVersionMax {
		return nil, fmt.Errorf("create snapshot: version %d is not supported", version)
	}
	s.mu.Lock()
	s.serial++
	id := snapshotID(term, index, s.serial)
	s.mu.Unlock()
	k, err := newSink(s, snapshotMeta{
		Version: int(version), ID: id, Index: index, Term: term,
		Configuration: configuration, ConfigurationIndex: configurationIndex,
	})
	if err != nil {
		return nil, fmt.Errorf("create snapshot %s: %w", id, err)
	}
	return k, nil
}

// publish renames a finished snapshot to its final name, unless a newer one exists, and removes the previous snapshot.
// It returns the previous snapshot's segments, which the caller must release.
func (s *Snapshots) publish(finished finishedSnapshot) (freed []*bodySegment, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.newest
	if before != nil && finished.older(before.snapshotMeta) {
		return nil, fmt.Errorf("%w: %s", ErrStaleSnapshot, before.ID)
	}
	f, path := s.options.files, filepath.Join(s.dir, finished.ID)
	failpoint.Pass(failpoint.BeforeSnapshotRename)
	if err := f.rename(path+tmpSuffix, path); err != nil {
		return nil, err
	}
	failpoint.Pass(failpoint.AfterSnapshotRename)
	if err := f.syncDir(s.dir); err != nil {
		return nil, fmt.Errorf("%w: %w", errUnsettled, err)
	}
	if len(finished.segments) > 0 {
		s.options.Segments.hold(finished.segments)
	}
	s.newest = &finished
	s.damage.Store(nil)
	if before == nil {
		return nil, nil
	}
	if err := s.remove(before.ID); err != nil { // the next start retries the removal
		s.options.Logger.Warn("cannot remove old snapshot", "err", err)
	}
	return before.segments, nil
}
