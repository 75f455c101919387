package raftfsm

import (
	"errors"

	"holdfast.internal/internal/pure/binding"
)

// changeBinding changes one entry of the lambda setting. Its errors name that entry, and quote no URL.
func (m *Machine) changeBinding(c binding.Change) error {
	s := *m.state.settings
	changed, failure := c.ApplyTo(s.Delivery.Functions)
	if failure != "" {
		return refuseSetting("lambda", c.Name+"=...", SettingReason(failure))
	}
	if err := s.Set("lambda", changed); err != nil {
		if invalid, ok := errors.AsType[*SettingError](err); ok {
			invalid.Value = c.Name + "=..."
		}
		return err
	}
	m.publish(s)
	return nil
}
