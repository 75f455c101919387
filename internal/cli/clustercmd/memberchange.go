package clustercmd

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
)

// memberPoll is the delay between two requests that advance a membership change.
const memberPoll = 200 * time.Millisecond

// errUnfinished is appended to the error of a membership change that was left incomplete.
var errUnfinished = errors.New("run the same command again to continue")

// memberChange is embedded in the commands that change the cluster's membership.
type memberChange struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	Wait time.Duration `default:"10m" placeholder:"DURATION" help:"How long to wait without progress before failing (default: ${default})."`
}

// pursue repeats a request until the membership change is complete, and prints progress to stderr.
func (c *memberChange) pursue(out *cmdutil.Console, method, path string, body []byte) error {
	var last admin.MemberProgress
	told, advanced := time.Now(), time.Now()
	for {
		p, err := c.step(out, method, path, body)
		if err != nil {
			return err
		}
		if p.Stage == cluster.StageDone {
			return c.writeDone(out, p)
		}
		if p.Detail != last.Detail || p.Goal > 0 && time.Since(told) >= cmdutil.ProgressEvery {
			_, _ = fmt.Fprintln(out.Stderr, memberProgressText(p))
			told = time.Now()
		}
		if p.Stage != last.Stage || p.Applied > last.Applied {
			advanced = time.Now()
		}
		if time.Since(advanced) >= c.Wait {
			return fmt.Errorf("no progress for %v: %s; %w", c.Wait, p.Detail, errUnfinished)
		}
		last = p
		ctxtime.Sleep(out.Ctx, memberPoll) // if interrupted, the next call to step returns the error
	}
}

// step sends one request that advances the membership change. It treats a cluster without a leader as a reason to wait,
// not as an error, because the change itself may transfer leadership.
func (c *memberChange) step(out *cmdutil.Console, method, path string, body []byte) (p admin.MemberProgress, err error) {
	err = adminclient.Call(out.Ctx, method, adminclient.URL(c.Admin)+path, bytes.NewReader(body), adminclient.SettingTimeout, &p)
	_, refused := errors.AsType[*adminclient.StatusError](err)
	switch {
	case adminclient.HasStatus(err, http.StatusServiceUnavailable):
		return admin.MemberProgress{Stage: cluster.StageWaiting, Detail: "waiting: " + err.Error()}, nil
	case err == nil || refused:
		return p, err
	case out.Ctx.Err() != nil:
		return p, fmt.Errorf("interrupted; %w", errUnfinished)
	}
	return p, fmt.Errorf("%w; %w, with --admin set to any member", err, errUnfinished)
}

func (c *memberChange) writeDone(out *cmdutil.Console, p admin.MemberProgress) error {
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, p)
	}
	_, err := fmt.Fprintln(out.Stdout, p.Detail)
	return err
}

func memberProgressText(p admin.MemberProgress) string {
	if p.Goal == 0 {
		return p.Detail
	}
	return fmt.Sprintf("%s: entry %d of %d", p.Detail, p.Applied, p.Goal)
}
