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
	var data [3][]byte
	for i, encode := range frozen.sections() {
		encode(func(part []byte) { data[i] = append(data[i], part...) })
	}
	s, err := decodeState(data[0], data[1], data[2])
	if err != nil {
		return nil, fmt.Errorf("clone state: %w", err)
	}
	clone := New(heldBodies{read: read}, nil)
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
