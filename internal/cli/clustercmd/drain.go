package clustercmd

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// drainTimeout is how long a node may take to check with the other members and then shut down.
	drainTimeout = time.Minute

	// drainPause is the minimum delay between two attempts. Up to the same amount is added as jitter, because two nodes
	// that are drained at the same time could otherwise block each other forever.
	drainPause = 200 * time.Millisecond
)

// DrainCommand is the command holdfast drain.
type DrainCommand struct {
	cmdutil.JSONFlag
	Admin string        `default:"http://127.0.0.1:4567" placeholder:"URL" help:"Admin port of the node to stop. Only the first address of a list is used (default: ${default})."`
	Wait  time.Duration `placeholder:"DURATION" help:"How long to retry while stopping the node would cost the cluster its quorum (default: no retries)."`
}

// Run drains the node and returns once it has stopped.
func (c *DrainCommand) Run(out *cmdutil.Console) error {
	drained, err := c.drain(out)
	switch {
	case adminclient.HasStatus(err, http.StatusConflict):
		return fmt.Errorf("%w; to stop the node anyway, send it SIGTERM", err)
	case adminclient.HasStatus(err, http.StatusNotFound):
		return fmt.Errorf("%s is not an admin port, or the node runs a release without drain: stop such a node with SIGTERM", adminclient.URL(c.Admin))
	case err != nil:
		return err
	case c.JSON:
		return cmdutil.WriteJSON(out.Stdout, drained)
	}
	_, err = fmt.Fprintln(out.Stdout, drained.Node, "has stopped")
	return err
}

// drain retries the drain request until the node can stop without costing the cluster its quorum, or --wait expires.
func (c *DrainCommand) drain(out *cmdutil.Console) (drained admin.Drained, err error) {
	deadline := time.Now().Add(c.Wait)
	for said := ""; ; said = err.Error() {
		err = adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/drain", nil, drainTimeout, &drained)
		if !adminclient.HasStatus(err, http.StatusConflict) || !time.Now().Before(deadline) {
			return drained, err
		}
		if err.Error() != said {
			_, _ = fmt.Fprintln(out.Stderr, "waiting:", err)
		}
		if !ctxtime.Sleep(out.Ctx, drainPause+rand.N(drainPause)) {
			return drained, err
		}
	}
}
