package raftfsm

import "fmt"

// ReadBody returns the message body with the given number.
type ReadBody func(number uint64) ([]byte, error)

// Clone returns a copy of the machine that can be viewed for a long time without blocking m. hold is called once, under
// the lock, and returns a reader for the bodies at that point. The copy is built concurrently with apply, and takes as
// much memory as the state without bodies.
func (m *Machine) Clone(hold func() ReadBody) (*Machine, error) {
	m.mu.Lock()
	frozen, read := m.copyState(), hold()
	m.mu.Unlock()
	sections := frozen.sections()
	s, err := m.services.decodeState(frozen.layout, func() (data []byte, _ error) {
		sections[0](func(part []byte) { data = append(data, part...) })
		sections = sections[1:]
		return data, nil
	})
	if err != nil {
		return nil, fmt.Errorf("clone state: %w", err)
	}
	clone := m.services.NewMachine(heldBodies{read: read}, nil)
	clone.install(s)
	return clone, nil
}

// heldBodies is the read-only Bodies of a cloned machine.
type heldBodies struct {
	shadowBodies
	read ReadBody
}

func (b heldBodies) Pin(number uint64) (func() ([]byte, error), bool) {
	return func() ([]byte, error) { return b.read(number) }, true
}
