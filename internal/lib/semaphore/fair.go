package semaphore

import "context"

// Fair is a counting semaphore that accounts, and the resources of each account, share evenly. A resource has at most
// Limit callers in its account's queue, and an account at most Limit in the common one, so the wait of a newcomer does
// not depend on how many callers the others have. It is safe for concurrent use.
type Fair struct {
	Limit int

	resources, accounts, common Keyed
}

// Do calls f while it holds a slot.
func (s *Fair) Do(account, resource string, f func()) {
	defer s.acquire(&s.resources, account+"/"+resource)()
	defer s.acquire(&s.accounts, account)()
	defer s.acquire(&s.common, "")()
	f()
}

func (s *Fair) acquire(level *Keyed, key string) (release func()) {
	release, _ = level.Acquire(context.Background(), key, s.Limit) // fails only if the context ends
	return release
}
