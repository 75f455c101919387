package awsapi

import (
	"context"
	"time"

	"holdfast.internal/internal/httpapi/budget"
)

// Sizes in bytes.
const (
	// freeBody and freeBuffer are the bytes that a connection may use without a memory lease. freeBody applies to the
	// request body, and freeBuffer separately to the parsed request and to the response.
	freeBody   = 8 << 10
	freeBuffer = 16 << 10

	// smallBody is the largest body that uses the budget for small requests, which large ones cannot fill.
	smallBody = 64 << 10
)

// memoryWait is how long a request that has had no effect yet waits for a budget.
const memoryWait = 5 * time.Second

// ErrRequestMemory is returned by ReadBody when the request memory budget is exhausted. Callers pass it to Reject.
var ErrRequestMemory = Throttled.With("Too many large requests are in progress. Try again.")

var errResponseMemory = Throttled.With("Too many large responses are in progress. Try again.")

// budgets bound the memory of the requests and responses in progress. Each stage has its own, so
// that a request never waits for memory that is held by requests waiting for it.
type budgets struct {
	smallRequests, largeRequests, bulkParsing, responses *budget.Budget
}

func newBudgets(limit int) budgets {
	return budgets{smallRequests: budget.New(limit / 4), largeRequests: budget.New(limit), bulkParsing: budget.New(limit), responses: budget.New(limit)}
}

func (b *budgets) forRequest(size int) *budget.Budget {
	if size <= smallBody {
		return b.smallRequests
	}
	return b.largeRequests
}

// Leased returns the bytes of memory currently leased by requests and responses.
func (s *Server) Leased() int {
	return s.budgets.smallRequests.Used() + s.budgets.largeRequests.Used() + s.budgets.bulkParsing.Used() + s.budgets.responses.Used()
}

// resize resizes a lease, waiting at most memoryWait for memory, and reports whether it succeeded.
func (s *Server) resize(l *budget.Lease, size int) bool {
	if l.TryResize(size) {
		return true
	}
	ctx, cancel := context.WithTimeout(s.context, memoryWait)
	defer cancel()
	return l.Resize(ctx, size) == nil
}
