package raftfsm

import (
	"iter"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
)

// States yields the states of all services, for reading.
func (v View) States() iter.Seq[fsm.State] { return slices.Values(v.state.services) }

// Changed returns a channel that is signaled after anything that may concern the worker of a service: one of its
// commands or due ticks, a settings change, or a snapshot restore. The channel supports one receiver, and is nil for a
// built-in or unknown service.
func (m *Machine) Changed(service string) <-chan struct{} {
	if i := m.services.index(service) - builtinCount; i >= 0 {
		return m.changed[i]
	}
	return nil
}

// notifyChanged signals the Changed channel of the service with the given registry index. The caller holds mu, so the
// receiver's next view includes the whole batch.
func (m *Machine) notifyChanged(index int) {
	if index < builtinCount {
		return
	}
	select {
	case m.changed[index-builtinCount] <- struct{}{}:
	default:
	}
}

// forgetAccountVersion is the state version from which the losses and metrics of an account are deleted with it.
const forgetAccountVersion = 6

// cleanDeletedAccounts removes the data of the accounts that a successful IAM update deleted. It also emits each
// iam.DeleteAccount, because nodes keep data about an account outside the state too.
func (s *state) cleanDeletedAccounts(e fsm.Entry, u iam.Update) {
	for _, change := range u.Changes {
		if deleted, ok := change.(iam.DeleteAccount); ok {
			for cleaner := range fsm.Implementing[fsm.AccountCleaner](slices.Values(s.services)) {
				cleaner.CleanAccount(deleted.ID)
			}
			if e.Version() >= forgetAccountVersion {
				s.losses.ForgetAccount(deleted.ID)
				e.Emit(deleted)
			}
		}
	}
}

// disableUnauthorized disables the resources that are no longer authorized once access control is enforced.
func (m *Machine) disableUnauthorized() {
	hasURL := m.state.isolatedFunctions()
	for enforcer := range fsm.Implementing[fsm.Enforcer](slices.Values(m.state.services)) {
		for _, id := range enforcer.Unauthorized(m.state.settings.Account, hasURL) {
			enforcer.Disable(applying{m}, id)
		}
	}
}
