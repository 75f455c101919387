package servecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/signal"

	"github.com/alecthomas/kong"

	"holdfast.internal/cluster/host"
	"holdfast.internal/failpoint"
	"holdfast.internal/internal/cli/cmdutil"
)

// ServeCommand is the command holdfast serve.
type ServeCommand struct {
	cmdutil.JSONFlag
	serveFlags
}

// File returns the config file, which the parser loads.
func (c *ServeCommand) File() *ConfigFile { return &c.file }

// Run serves until the process is told to stop, and then until all that was
// begun is answered.
func (c *ServeCommand) Run(out *cmdutil.Console, parsed *kong.Context) error {
	cmdutil.OutliveReaders()
	logger, err := newLogger(out.Stderr, c.LogFormat, c.LogLevel)
	if err != nil {
		return err
	}
	if err := c.settleEphemeral(parsed); err != nil {
		return err
	}
	if err := c.checkEmptyStart(out); err != nil {
		return err
	}
	c.tellDoubts(parsed, logger)
	if c.PrintConfig {
		return c.printConfig(out.Stdout, parsed)
	}
	if c.TestMode {
		if err := failpoint.Listen(); err != nil {
			return err
		}
	}
	c.Memory = limitMemory(c.Memory, logger)
	go limitGarbage(out.Ctx)
	host.RelaxTimers()
	c.auditStdout = out.Stdout
	if c.Ephemeral {
		// A second signal must not end it before its folder is gone. Tests often send two: Ctrl-C
		// and then their clean-up, or Linux one for each thread of a parent that dies.
		_, release := signal.NotifyContext(out.Ctx, cmdutil.StopSignals()...)
		defer release()
	}
	c.leftovers = &leftovers{}
	defer c.leftovers.remove(logger)
	if err := c.prepareFiles(logger); err != nil {
		return err
	}
	b, err := startBroker(out.Ctx, &c.serveFlags, logger)
	if errors.Is(err, context.Canceled) {
		return nil // told to stop before it had begun
	}
	if err != nil {
		return err
	}
	if c.PortFile != "" {
		remove, err := writePortFile(c.PortFile, b.apiPort.Addr())
		if err != nil {
			return b.end(fmt.Errorf("write --port-file %q: %w", c.PortFile, err))
		}
		c.leftovers.add(remove)
	}
	if err := c.announce(out, b); err != nil {
		logger.Warn("failed to print the listen addresses", "err", err)
	}
	go b.systemd.report(b.stopped, reportedNode{b.node, b.resources}.Status)
	go recountHeap(out.Ctx, c.Memory)
	return b.wait(out.Ctx)
}

// prepareFiles makes way for the port file, and makes the folder of an ephemeral node.
func (f *serveFlags) prepareFiles(log *slog.Logger) error {
	if f.PortFile != "" {
		if err := clearPortFile(f.PortFile); err != nil {
			return cmdutil.UsageError("--port-file %q: %w", f.PortFile, err)
		}
	}
	if f.Ephemeral {
		return f.makeEphemeralDir(log)
	}
	return nil
}
