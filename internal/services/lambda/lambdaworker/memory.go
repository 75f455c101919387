package lambdaworker

import (
	"context"
	"sync"

	"holdfast.internal/internal/pure/share"
)

const (
	maxMemory = 256 << 20
	// readerBytes is the memory that one message may need while it is read, encoded and filtered.
	readerBytes = 4 << 20
	// callBytes is charged for the goroutines, connection and response of a call.
	callBytes = 64 << 10
)

// memory is the memory budget shared by all batches. A quarter of it bounds the number of concurrent message reads,
// because a message's size is unknown until it is read. The rest holds encoded records.
//
// A function may add a record only while it holds fewer bytes than are free. A hung function therefore takes about half
// of what the others have left. Many hung functions can take it all, so there is a reserve on top of the budget, to which
// the same rule applies for accounts. Each is exceeded by at most one record. A batch never waits for memory: it ends
// early instead.
type memory struct {
	readers chan struct{}

	mu        sync.Mutex
	free      int
	reserve   int            // free bytes of the reserve
	held      map[string]int // bytes held, keyed by delivery.FunctionLimits.Group
	byAccount share.Usage
	borrowed  share.Usage   // the part of byAccount that is from the reserve
	freed     chan struct{} // closed by the next release; nil if there are no waiters
}

func newMemory(nodeMemory int64) *memory {
	total := int(min(nodeMemory/4, maxMemory))
	records := total - total/4
	return &memory{
		readers: make(chan struct{}, max(total/4/readerBytes, 1)), reserve: records / 8,
		free: records, held: map[string]int{}, byAccount: share.Usage{}, borrowed: share.Usage{},
	}
}

func (m *memory) hasRoom(account, function string) bool {
	return m.held[function] < m.free || m.byAccount[account] < m.reserve
}

// await waits until the function may add a record, and returns false if ctx is done first.
func (m *memory) await(ctx context.Context, account, function string) bool {
	for {
		m.mu.Lock()
		if m.hasRoom(account, function) {
			m.mu.Unlock()
			return true
		}
		if m.freed == nil {
			m.freed = make(chan struct{})
		}
		freed := m.freed
		m.mu.Unlock()
		select {
		case <-freed:
		case <-ctx.Done():
			return false
		}
	}
}

func (m *memory) tryAcquire(account, function string, bytes int) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.hasRoom(account, function) {
		return false
	}
	if m.held[function] < m.free {
		m.free -= bytes
	} else {
		m.reserve -= bytes
		m.borrowed.Add(account, bytes)
	}
	m.held[function] += bytes
	m.byAccount.Add(account, bytes)
	return true
}

func (m *memory) release(account, function string, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	repaid := min(bytes, m.borrowed[account])
	m.borrowed.Add(account, -repaid)
	m.reserve += repaid
	m.free += bytes - repaid
	m.byAccount.Add(account, -bytes)
	if m.held[function] -= bytes; m.held[function] == 0 {
		delete(m.held, function)
	}
	if m.freed != nil && bytes > 0 {
		close(m.freed)
		m.freed = nil
	}
}
