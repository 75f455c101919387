package adminhttp

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"holdfast.internal/internal/httpapi/budget"
)

var errBodyBudget = fmt.Errorf("%w: large request bodies are using their limit of %d MiB; try again", ErrBusy, bodyBudget>>20)

// body is a request body that is charged to the memory budget by bytes received, not by Content-Length.
type body struct {
	io.ReadCloser
	ctx     context.Context
	control *http.ResponseController
	conn    *connection
	lease   *budget.Lease

	received int
	charged  int // bytes charged to the budget; another smallSize bytes are free
}

func (b *body) Read(p []byte) (int, error) {
	if b.received > smallSize+b.charged {
		if err := b.grow(); err != nil {
			return 0, err
		}
	}
	n, err := b.ReadCloser.Read(p[:min(len(p), smallSize)])
	b.received += n
	b.lease.Progress(n)
	if err != nil {
		b.lease.Unwatch()
	}
	return n, err
}

func (b *body) grow() error {
	if b.charged == 0 {
		b.lease.Watch(func() { _ = b.control.SetReadDeadline(after(0)) })
	}
	ctx, cancel := context.WithTimeout(b.ctx, maxWait)
	defer cancel()
	if b.lease.Resize(ctx, b.received) != nil {
		return errBodyBudget
	}
	b.charged = b.received
	b.conn.waitForClient()
	return nil
}
