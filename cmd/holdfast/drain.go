package main

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/ctxtime"
)

const (
	// drainTimeout is how long a node may take to ask the others and to stop.
	drainTimeout = time.Minute

	// drainPause is the least time between two tries. Up to as much is added by chance,
	// or two nodes that are drained at once could refuse each other for ever.
	drainPause = 200 * time.Millisecond
)

type drainCommand struct {
	jsonFlag
	Admin string        `default:"http://127.0.0.1:4567" placeholder:"URL" help:"Admin port of the node to stop. Only the first address of a list is used (default: ${default})."`
	Wait  time.Duration `placeholder:"DURATION" help:"How long to retry while stopping the node would cost the cluster its quorum (default: no retries)."`
}

// Run returns when the node has stopped.
func (c *drainCommand) Run(out *console) error {
	drained, err := c.drain(out)
	switch {
	case isRefusal(err, http.StatusConflict):
		return fmt.Errorf("%w; to stop the node anyway, send it SIGTERM", err)
	case isRefusal(err, http.StatusNotFound):
		return fmt.Errorf("%s is not an admin port, or the node runs a release without drain: stop such a node with SIGTERM", adminURL(c.Admin))
	case err != nil:
		return err
	case c.JSON:
		return writeJSON(out.stdout, drained)
	}
	_, err = fmt.Fprintln(out.stdout, drained.Node, "has stopped")
	return err
}

// drain asks until the node can be spared, or the time to wait is over.
func (c *drainCommand) drain(out *console) (drained admin.Drained, err error) {
	deadline := time.Now().Add(c.Wait)
	for said := ""; ; said = err.Error() {
		err = callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/drain", nil, drainTimeout, &drained)
		if !isRefusal(err, http.StatusConflict) || !time.Now().Before(deadline) {
			return drained, err
		}
		if err.Error() != said {
			_, _ = fmt.Fprintln(out.stderr, "waiting:", err)
		}
		if !ctxtime.Sleep(out.ctx, drainPause+rand.N(drainPause)) {
			return drained, err
		}
	}
}
