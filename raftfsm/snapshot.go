package raftfsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// snapshotMagic begins every snapshot. The next byte selects one of two layouts:
//
//	tagged:     magic 7 · 5 · section machine · section tags · one section per tag · full digest 8 · bodies, to the end
//	positional: magic 7 · 1 · section machine · section sqs · section sns · full digest 8 · bodies, to the end
//
// A number after a name is a size in bytes. A section is its size (8 bytes, big endian), its data, and the xxhash64 of
// the data. The data is encoded in the state version with which the machine section begins. The full digest is the
// xxhash64 of the data of all sections, and is equal on all replicas that hold the same state. Bodies writes the
// message bodies, with its own checksums.
const snapshotMagic = "HFSTATE"

// layout is the arrangement of a snapshot's sections, numbered by the state version that introduced it.
type layout byte

const (
	positional layout = 1 // IAM is part of the machine section
	tagged     layout = 5 // the tags are the names of services, in ascending order
)

var positionalTags = []string{SQS.Name, SNS.Name}

// maxSection is the largest section size that is accepted when reading a snapshot: 1 TiB.
const maxSection = 1 << 40

// Errors for malformed snapshots.
var (
	errMagic    = errors.New("not a snapshot")
	errChecksum = errors.New("checksum does not match")
	errSection  = errors.New("section is too large")
	errState    = errors.New("invalid state")
)

// snapshot is a point-in-time copy of the replicated state, and implements raft.FSMSnapshot. See snapshotMagic for the
// format. A snapshot is taken in two phases, so that apply is blocked only briefly:
//
//  1. Machine.Snapshot holds the lock and copies nothing large: each service returns a cheap frozen view that later
//     entries do not change. Under the same lock, Bodies.CloseChunk marks which message bodies the snapshot covers.
//  2. Persist runs concurrently with apply. It encodes each section twice, once to compute the size prefix and once to
//     write the data in parts, because a large state would take hundreds of megabytes to buffer. Bodies.WriteLive then
//     writes the bodies that the copy refers to, and may discard all others from before the mark.
//
// The encoding must be deterministic: both passes must produce the same bytes, and replicas are compared by their full
// digests. A service has no section until its state version is active, so releases with and without that service write
// the same bytes.
//
// Machine.Restore is atomic. It decodes and verifies the new state and opens its bodies without the lock, and then
// swaps both in under the lock. An unknown version or tag is ErrFormat. Restore does not call Settings.Validate,
// because an old state must still load after a release narrows the range of a setting.
type snapshot struct {
	registry *Registry
	layout   layout
	bodies   Bodies
	state    state          // the machine's own state, without the services
	services []fsm.Snapshot // state of each service, in registry order
}

// Snapshot implements raft.FSM. It copies what Persist needs, but nothing large.
func (m *Machine) Snapshot() (raft.FSMSnapshot, error) { return m.freeze(), nil }

func (m *Machine) freeze() *snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.copyState()
	m.bodies.CloseChunk()
	return s
}

// copyState copies the state. The caller holds the lock.
func (m *Machine) copyState() *snapshot {
	s := &snapshot{registry: m.services, layout: positional, bodies: m.bodies, state: m.state}
	if m.state.settings.Version >= uint32(tagged) {
		s.layout = tagged
	}
	for _, service := range m.state.services {
		s.services = append(s.services, service.Snapshot())
	}
	s.state.services, s.state.queues, s.state.topics = nil, nil, nil
	s.state.identities = &identityState{State: m.state.identities.State}
	s.state.digest.kept = m.state.digest.list()
	s.state.sessions = m.state.sessions.freeze()
	s.state.confirmations = slices.Clone(m.state.confirmations)
	s.state.losses = m.state.losses.Clone()
	return s
}

// FullDigest returns a checksum of the whole state, with the index of the last applied entry. It is equal on all
// machines with the same state. It takes as long as a snapshot without bodies, but most of that work runs concurrently
// with apply.
func (m *Machine) FullDigest() IndexedDigest {
	s := m.locked()
	full := xxhash.New()
	for _, encode := range s.sections() {
		encode(func(part []byte) { _, _ = full.Write(part) }) // writing to a hash never fails
	}
	return IndexedDigest{Index: s.state.applied, Sum: full.Sum64()}
}

// LiveBodies yields the numbers of the bodies that the state refers to, as ascending ranges (first, count).
func (m *Machine) LiveBodies() iter.Seq2[uint64, uint64] { return m.locked().live() }

// locked acquires the lock and calls copyState.
func (m *Machine) locked() *snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.copyState()
}

// section encodes the data of one snapshot section by passing it to write in parts. Every call produces the same bytes.
// A part is valid only until write returns.
type section func(write func(part []byte))

func (s *snapshot) sections() []section {
	f := fields.Walk{}
	s.registry.machineFields(&f, s.layout, s.state)
	sections, tags := []section{func(write func(part []byte)) { write(f.Data) }}, positionalTags
	if s.layout == tagged {
		tags = s.registry.activeTags(f.Version)
		sections = append(sections, func(write func(part []byte)) {
			fields.Encode(f.Version, write, func(f *fields.Walk) { tagSectionFields(f, tags) })
		})
	}
	for _, tag := range tags {
		service := s.services[s.registry.index(tag)]
		sections = append(sections, func(write func(part []byte)) { service.Encode(f.Version, write) })
	}
	return sections
}

// activeTags returns the tags of the services that exist in a state version. The others have
// no section, so that releases with and without them agree on the full digest.
func (r *Registry) activeTags(version uint32) (tags []string) {
	for _, s := range r.services {
		if s.Since <= version {
			tags = append(tags, s.Name)
		}
	}
	slices.Sort(tags)
	return tags
}

// live yields the numbers of the bodies that the state refers to.
func (s *snapshot) live() iter.Seq2[uint64, uint64] {
	var others []iter.Seq2[uint64, uint64]
	for _, service := range s.services[sqsIndex+1:] {
		others = append(others, service.Bodies())
	}
	return union(s.services[sqsIndex].Bodies(), unionOf(others)) // union iterates its first argument more cheaply, so SQS goes first
}

// Persist implements raft.FSMSnapshot. It neither closes nor cancels the sink, because Raft does that afterward.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(append([]byte(snapshotMagic), byte(s.layout))); err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	full := xxhash.New()
	for _, encode := range s.sections() {
		if err := writeSection(sink, encode, full); err != nil {
			return fmt.Errorf("write snapshot: %w", err)
		}
	}
	if _, err := sink.Write(binary.BigEndian.AppendUint64(nil, full.Sum64())); err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	if err := s.bodies.WriteLive(sink, s.live()); err != nil {
		return fmt.Errorf("write snapshot: bodies: %w", err)
	}
	return nil
}

// Release implements raft.FSMSnapshot.
func (s *snapshot) Release() { *s = snapshot{} }

// Restore implements raft.FSM. It builds and checks the new state separately and swaps it in last, so an error leaves
// the machine unchanged. The error is ErrFormat if this release does not support the snapshot's version.
func (m *Machine) Restore(source io.ReadCloser) error {
	r := ownReader(source)
	s, err := m.services.readState(r)
	if err != nil {
		return fmt.Errorf("restore snapshot: %w", err)
	}
	commit, err := m.bodies.OpenGeneration(r, s.nextBody)
	if err != nil {
		return fmt.Errorf("restore snapshot: bodies: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	commit()
	if m.observer != nil {
		m.observer.Restored(View{&s, m})
	}
	m.install(s)
	return nil
}

// ownReader removes Raft's wrapper from source. If the snapshot store keeps bodies separately from the state, ownReader
// returns the store's StateReader. Bodies recognizes that reader, and does not copy bodies that are already on this
// node's disk.
func ownReader(source io.ReadCloser) io.Reader {
	if wrapped, ok := source.(raft.ReadCloserWrapper); ok {
		source = wrapped.WrappedReadCloser()
	}
	if own, ok := source.(interface{ StateReader() io.ReadCloser }); ok {
		return own.StateReader()
	}
	return source
}

// readState reads a snapshot up to its bodies, and leaves the reader at their first byte.
func (r *Registry) readState(from io.Reader) (state, error) {
	l, err := readMagic(from)
	if err != nil {
		return state{}, err
	}
	full := xxhash.New()
	s, err := r.decodeState(l, func() ([]byte, error) { return readSection(from, full) })
	if err != nil {
		return state{}, err
	}
	sum, err := readUint64(from)
	if err == nil && sum != full.Sum64() {
		err = errChecksum
	}
	if err != nil {
		return state{}, fmt.Errorf("digest: %w", err)
	}
	return s, nil
}

// decodeState builds a state from the sections that next returns.
func (r *Registry) decodeState(l layout, next func() ([]byte, error)) (state, error) {
	data, err := next()
	if err != nil {
		return state{}, fmt.Errorf("machine: %w", err)
	}
	tags := positionalTags
	if l == tagged { // check the tags first: the machine section may hold results of an unknown service
		if tags, err = r.readTags(next); err != nil {
			return state{}, fmt.Errorf("tags: %w", err)
		}
	}
	f := fields.Walk{Data: data, Reading: true}
	s := r.readMachine(&f, l)
	if v := s.settings.Version; v > StateVersion { // checked before f.End, because a newer version may be why decoding failed
		return state{}, fmt.Errorf("%w: behavior version %d, but this release supports 1 to %d", ErrFormat, v, StateVersion)
	}
	if err := f.End(); err != nil {
		return state{}, fmt.Errorf("machine: %w", err)
	}
	if err := s.check(); err != nil {
		return state{}, err
	}
	s.services = r.emptyStates()
	s.services[iamIndex] = s.identities
	for _, tag := range tags {
		i := r.index(tag)
		if r.services[i].Since > f.Version { // the next snapshot would drop this section
			return state{}, fmt.Errorf("%w: section %q in state version %d", ErrFormat, tag, f.Version)
		}
		if data, err = next(); err == nil {
			s.services[i], err = r.services[i].Restore(data, f.Version)
		}
		if err != nil {
			return state{}, coreError(tag, err)
		}
	}
	s.settings = s.settings.published()
	s.linkBuiltins() // the observer sees the state before it is installed
	return s, nil
}

// readTags reads the tags section. It returns ErrFormat if a tag names an unknown service.
func (r *Registry) readTags(next func() ([]byte, error)) ([]string, error) {
	data, err := next()
	if err != nil {
		return nil, err
	}
	f := fields.Walk{Data: data, Reading: true}
	tags := tagSectionFields(&f, nil)
	if err := f.End(); err != nil {
		return nil, err
	}
	for _, tag := range tags {
		if r.index(tag) < 0 {
			return nil, fmt.Errorf("%w: this release has no service %.64q", ErrFormat, tag)
		}
	}
	return tags, nil
}

func tagSectionFields(f *fields.Walk, tags []string) []string {
	return fields.Ascending(f, tags, strings.Compare, (*fields.Walk).Text)
}

// coreError wraps a service's error from restoring its section. A version error also becomes ErrFormat.
func coreError(section string, err error) error {
	if errors.Is(err, sqs.ErrVersion) || errors.Is(err, sns.ErrVersion) {
		return fmt.Errorf("%s: %w: %w", section, ErrFormat, err)
	}
	return fmt.Errorf("%s: %w", section, err)
}

// check returns an error if a decoded state violates an invariant that every Machine maintains.
func (s *state) check() error {
	if s.nextBody == 0 {
		return fmt.Errorf("%w: body numbers begin at 1", errState)
	}
	if s.settings.Version < 1 {
		return fmt.Errorf("%w: versions begin at 1", errState)
	}
	if !s.sessions.inOrder() {
		return fmt.Errorf("%w: sessions are not in order", errState)
	}
	if s.settings.ClusterID == "" {
		return nil
	}
	return validateKeys(s.settings.HandleKeys)
}

// readMachine decodes the first section.
func (r *Registry) readMachine(f *fields.Walk, l layout) state {
	return r.machineFields(f, l, state{settings: &Settings{}, identities: &identityState{State: iam.New()}})
}

// machineFields encodes or decodes the machine section, which holds all state that is in no service's section.
func (r *Registry) machineFields(f *fields.Walk, l layout, s state) state {
	versionFields(f, s.settings.Version)
	s.applied = f.U64(s.applied)
	s.now = fields.Time(f, s.now)
	if f.Since(3) {
		s.lag = noteLagFields(f, s.lag)
	}
	s.nextBody = f.U64(s.nextBody)
	settings := settingsFields(f, *s.settings)
	s.settings = &settings
	s.digest = runningDigestFields(f, s.digest)
	s.sessions = r.sessionsFields(f, s.sessions)
	if f.Since(2) {
		s.history = historyFields(f, s.history)
	}
	if l == positional && f.Since(IAM.Since) {
		s.identities = newIdentityState(iam.StateFields(f, s.identities.State))
	}
	if f.Since(ConfirmedVersion) {
		s.confirmations = fields.List(f, s.confirmations, maxConfirmations, r.confirmationFields)
	}
	if f.Since(loss.Version) {
		s.losses = loss.LedgerFields(f, s.losses)
	}
	return s
}

// writeSection writes a section and adds its data to full. It runs encode twice, because the size precedes the data,
// and the data may be too large to buffer.
func writeSection(w io.Writer, encode section, full *xxhash.Digest) error {
	size := 0
	encode(func(part []byte) { size += len(part) })
	if _, err := w.Write(binary.BigEndian.AppendUint64(nil, uint64(size))); err != nil {
		return err
	}
	sum := xxhash.New()
	var err error
	encode(func(part []byte) {
		_, _ = sum.Write(part) // writing to a hash never fails
		_, _ = full.Write(part)
		if err == nil {
			_, err = w.Write(part)
		}
	})
	if err == nil {
		_, err = w.Write(binary.BigEndian.AppendUint64(nil, sum.Sum64()))
	}
	return err
}

// readSection reads a section and adds its data to full.
func readSection(r io.Reader, full *xxhash.Digest) ([]byte, error) {
	size, err := readUint64(r)
	if err != nil {
		return nil, err
	}
	if size > maxSection {
		return nil, fmt.Errorf("%w: %d bytes", errSection, size)
	}
	data, err := readData(r, int(size))
	if err != nil {
		return nil, fmt.Errorf("section of %d bytes: %w", size, err)
	}
	sum, err := readUint64(r)
	if err != nil {
		return nil, err
	}
	if sum != xxhash.Sum64(data) {
		return nil, errChecksum
	}
	_, _ = full.Write(data) // writing to a hash never fails
	return data, nil
}

// readData reads exactly size bytes. It grows the buffer as data arrives, and never beyond size, so that a corrupt size
// cannot cause a huge allocation.
func readData(r io.Reader, size int) ([]byte, error) {
	const first = 1 << 20
	data := make([]byte, 0, min(size, first))
	for {
		n, err := io.ReadFull(r, data[len(data):cap(data)])
		data = data[:len(data)+n]
		if err != nil {
			return nil, err
		}
		if len(data) == size {
			return data, nil
		}
		data = append(make([]byte, 0, min(size, 4*cap(data))), data...)
	}
}

func readUint64(r io.Reader) (uint64, error) {
	var b [8]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(b[:]), nil
}

// readMagic reads the snapshot header and returns the layout.
func readMagic(r io.Reader) (layout, error) {
	var header [len(snapshotMagic) + 1]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return 0, fmt.Errorf("header: %w", err)
	}
	l := layout(header[len(snapshotMagic)])
	switch {
	case string(header[:len(snapshotMagic)]) != snapshotMagic:
		return 0, errMagic
	case l != positional && l != tagged:
		return 0, fmt.Errorf("%w: %d", ErrFormat, l)
	}
	return l, nil
}
