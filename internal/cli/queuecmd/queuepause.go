package queuecmd

import (
	"errors"
	"fmt"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

type queuePause struct {
	oneQueue
	For *time.Duration `env:"-" placeholder:"DURATION" help:"Resume automatically after this time, such as 10m (default: stay paused until queue resume)."`
}

// Help returns the text that kong shows below the command's summary.
func (*queuePause) Help() string {
	return "Receives return no messages, and long polls wait. Sends, deletes and visibility timeouts continue, " +
		"and messages still expire at the end of the retention period. The command replaces an earlier pause."
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queuePause) Validate() error {
	if c.For != nil && (*c.For < time.Second || *c.For%time.Second != 0) {
		return errors.New("--for: expected whole seconds, at least 1s")
	}
	return nil
}

func (c *queuePause) Run(out *cmdutil.Console) error {
	var pause admin.Pause
	if c.For != nil {
		pause.Seconds = new(int64(*c.For / time.Second))
	}
	var state admin.PauseState
	if err := c.post(out, "/pause", pause, &state); err != nil {
		return err
	}
	return c.WriteResult(out, state, fmt.Sprintf("paused queue %s %s", c.Name, pauseText(state)))
}

type queueResume struct{ oneQueue }

func (c *queueResume) Run(out *cmdutil.Console) error {
	var state admin.PauseState
	if err := c.post(out, "/resume", struct{}{}, &state); err != nil {
		return err
	}
	return c.WriteResult(out, state, "resumed queue "+c.Name)
}

// pauseText describes when a queue's pause ends. It returns "" if the queue is not paused.
func pauseText(state admin.PauseState) string {
	switch {
	case !state.Paused:
		return ""
	case state.PausedUntilMS == 0:
		return "until it is resumed"
	}
	return "until " + cmdutil.TimeText(state.PausedUntilMS)
}
