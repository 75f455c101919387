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

// A snapshot:
//
//	tagged:     magic 7 · 5 · section machine · section tags · one section per tag · full digest 8 · bodies, to the end
//	positional: magic 7 · 1 · section machine · section sqs · section sns · full digest 8 · bodies, to the end
//
// A section is its size (8 bytes, big endian), its data, and the xxhash64 of
// the data. The full digest is the xxhash64 over the data of all sections: it is
// equal on all replicas that hold the same state. The bodies are as Bodies
// writes them, with checksums of their own. The byte after the magic is the
// layout; what the sections hold is in the state's version, with which the first one begins.
const snapshotMagic = "HFSTATE"

// layout is the arrangement of a snapshot's sections, numbered by the state version that introduced it.
type layout byte

const (
	positional layout = 1 // IAM is part of the machine section
	tagged     layout = 5 // the tags are the names of services, in ascending order
)

var positionalTags = []string{SQS.Name, SNS.Name}

// maxSection bounds the size that a section may claim: 1 TiB.
const maxSection = 1 << 40

// The ways in which a snapshot can be wrong.
var (
	errMagic    = errors.New("not a snapshot")
	errChecksum = errors.New("checksum does not match")
	errSection  = errors.New("section is too large")
	errState    = errors.New("invalid state")
)

// snapshot is the state of one moment, on its way to a sink.
type snapshot struct {
	registry *Registry
	layout   layout
	bodies   Bodies
	state    state          // without the states of services
	services []fsm.Snapshot // in the order of the registry
}

// Snapshot implements raft.FSM. It copies what Persist needs, and nothing
// large.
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

// FullDigest is the full digest as of now, with the index of the newest entry
// that was applied: equal on all machines with the same state. It costs the time
// of a snapshot without bodies, most of it beside apply.
func (m *Machine) FullDigest() IndexedDigest {
	s := m.locked()
	full := xxhash.New()
	for _, encode := range s.sections() {
		encode(func(part []byte) { _, _ = full.Write(part) }) // never fails
	}
	return IndexedDigest{Index: s.state.applied, Sum: full.Sum64()}
}

// LiveBodies yields the numbers of the bodies that the state refers to now, as
// ranges (first, count) in ascending order.
func (m *Machine) LiveBodies() iter.Seq2[uint64, uint64] { return m.locked().live() }

// locked is copyState for one who does not hold the lock.
func (m *Machine) locked() *snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.copyState()
}

// section encodes the data of a section, part by part, in the same way each time.
// A part is valid during the call.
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
	return union(s.services[sqsIndex].Bodies(), unionOf(others)) // the first argument is the cheaper one to iterate
}

// Persist implements raft.FSMSnapshot. It leaves Close and Cancel to raft, which
// calls them after it.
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

// Restore implements raft.FSM. The new state is built and checked aside and
// swapped in as the last step: after an error, which is ErrFormat for the state of
// another version, the machine is as it was.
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

// ownReader is the reader without raft's wrapper. If it is of a store that keeps
// bodies apart from the state, it is the one that Bodies knows: bodies that are
// on this node's disk are not copied then.
func ownReader(source io.ReadCloser) io.Reader {
	if wrapped, ok := source.(raft.ReadCloserWrapper); ok {
		source = wrapped.WrappedReadCloser()
	}
	if own, ok := source.(interface{ StateReader() io.ReadCloser }); ok {
		return own.StateReader()
	}
	return source
}

// readState reads all of a snapshot but the bodies. It reads no byte too many.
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
	if l == tagged { // first, because an unknown service may have results in the machine section
		if tags, err = r.readTags(next); err != nil {
			return state{}, fmt.Errorf("tags: %w", err)
		}
	}
	f := fields.Walk{Data: data, Reading: true}
	s := r.readMachine(&f, l)
	if v := s.settings.Version; v > StateVersion { // which may be why the rest cannot be read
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
		if r.services[i].Since > f.Version { // the next snapshot would drop it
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

// readTags reads the section of tags, all of which must be known.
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

// coreError is the error of a core about its section.
func coreError(section string, err error) error {
	if errors.Is(err, sqs.ErrVersion) || errors.Is(err, sns.ErrVersion) {
		return fmt.Errorf("%s: %w: %w", section, ErrFormat, err)
	}
	return fmt.Errorf("%s: %w", section, err)
}

// check finds what no machine writes.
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

// machineFields are those of the state that are in no other section.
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

// writeSection encodes twice: the size comes before the data, which is not to be
// in memory as a whole. It adds the data to full.
func writeSection(w io.Writer, encode section, full *xxhash.Digest) error {
	size := 0
	encode(func(part []byte) { size += len(part) })
	if _, err := w.Write(binary.BigEndian.AppendUint64(nil, uint64(size))); err != nil {
		return err
	}
	sum := xxhash.New()
	var err error
	encode(func(part []byte) {
		_, _ = sum.Write(part)  // never fails
		_, _ = full.Write(part) // the same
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
	_, _ = full.Write(data) // never fails
	return data, nil
}

// readData reads so many bytes. It asks for memory as they come, not as size
// claims, and for none beyond size.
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

// readMagic reads what a snapshot begins with.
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
