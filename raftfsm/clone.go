package raftfsm

import "fmt"

// ReadBody returns the body of a number.
type ReadBody func(number uint64) ([]byte, error)

// Clone returns a machine with the state as it is now, to be viewed at leisure while m
// goes on. hold is called once, while no entry is applied, and gives the bodies of that
// moment. The clone costs the memory of the state without bodies; it is built beside apply.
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

// heldBodies can only be read.
type heldBodies struct {
	shadowBodies
	read ReadBody
}

func (b heldBodies) Pin(number uint64) (func() ([]byte, error), bool) {
	return func() ([]byte, error) { return b.read(number) }, true
}
