package awsapi

import (
	"context"
	"sync"
)

// turns is a per-key mutex whose waits can be canceled. The zero value is ready to use.
type turns[K comparable] struct {
	mu    sync.Mutex
	byKey map[K]*turn // has only keys that are held or waited for
}

type turn struct {
	taken chan struct{} // capacity 1; full while a caller holds the key
	users int
}

func (t *turns[K]) isBusy(key K) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byKey[key] != nil
}

// inTurn calls f after the earlier calls for that key have returned, unless ctx ends first.
func (t *turns[K]) inTurn(ctx context.Context, key K, f func() error) error {
	turn, err := t.take(ctx, key)
	if err != nil {
		return err
	}
	defer t.release(key, turn)
	return f()
}

func (t *turns[K]) take(ctx context.Context, key K) (*turn, error) {
	turn := t.addUsers(key, 1)
	select {
	case turn.taken <- struct{}{}:
		return turn, nil
	case <-ctx.Done():
		t.addUsers(key, -1)
		return nil, ctx.Err()
	}
}

func (t *turns[K]) release(key K, held *turn) {
	<-held.taken
	t.addUsers(key, -1)
}

func (t *turns[K]) addUsers(key K, n int) *turn {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byKey == nil {
		t.byKey = map[K]*turn{}
	}
	found := t.byKey[key]
	if found == nil {
		found = &turn{taken: make(chan struct{}, 1)}
		t.byKey[key] = found
	}
	if found.users += n; found.users == 0 {
		delete(t.byKey, key)
	}
	return found
}
