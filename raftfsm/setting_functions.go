package raftfsm

import (
	"errors"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/function"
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

// isolatedFunctions returns a function that reports whether an entry of the lambda setting serves a function of another
// account than the cluster's while access is enforced.
func (s *state) isolatedFunctions() func(account, name string) bool {
	table, created := binding.Parse(s.settings.Delivery.Functions), function.List(nil)
	for owner := range fsm.Implementing[function.Owner](slices.Values(s.services)) {
		created = owner.Functions()
	}
	return func(account, name string) bool {
		unqualified, _, _ := strings.Cut(name, ":")
		exists := created.Find(function.Key{Account: account, Name: unqualified}) != nil
		_, ok := table.Resolve(binding.Query{Account: account, Name: name, Created: exists, Isolated: true})
		return ok && s.settings.Version >= binding.Version
	}
}
