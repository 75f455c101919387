package raftfsm

import (
	"iter"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
)

// States yields the states of all services, for reading.
func (v View) States() iter.Seq[fsm.State] { return slices.Values(v.state.services) }

// Changed receives a value after anything that may concern the worker of an added service: one of
// its commands or due ticks, a change of settings, or a restored snapshot. It is for one receiver,
// and is nil for a built-in or unknown service.
func (m *Machine) Changed(service string) <-chan struct{} {
	if i := m.services.index(service) - builtinCount; i >= 0 {
		return m.changed[i]
	}
	return nil
}

// notifyChanged signals Changed for the service at a position. The caller holds the lock, so the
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

// cleanDeletedAccounts follows a successful update of the identities. It emits each
// iam.DeleteAccount, because nodes also keep data about an account outside the state.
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

// disableUnauthorized stops what must not continue now that access is enforced.
func (m *Machine) disableUnauthorized() {
	for enforcer := range fsm.Implementing[fsm.Enforcer](slices.Values(m.state.services)) {
		for _, id := range enforcer.Unauthorized(m.state.settings.Account) {
			enforcer.Disable(applying{m}, id)
		}
	}
}
