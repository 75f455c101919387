package semaphore

import "context"

// Fair is a counting semaphore at which accounts take turns, and so do the resources of each account. Only the first
// waiter of a resource joins its account's line, and only the first of an account the common one, so the wait of a
// newcomer does not depend on how many waiters the others have. It is safe for concurrent use.
type Fair struct {
	Limit int

	resources, accounts, common Keyed
}

// Do calls f while it holds a slot.
func (s *Fair) Do(account, resource string, f func()) {
	leaveResource := acquire(&s.resources, account+"/"+resource, 1)
	leaveAccount := acquire(&s.accounts, account, 1)
	release := acquire(&s.common, "", s.Limit)
	defer release()
	leaveAccount()
	leaveResource()
	f()
}

func acquire(k *Keyed, key string, limit int) (release func()) {
	release, _ = k.Acquire(context.Background(), key, limit) // fails only if the context ends
	return release
}
