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

// ServeCommand implements holdfast serve.
type ServeCommand struct {
	cmdutil.JSONFlag
	serveFlags
}

// File returns the config file, which the parser loads.
func (c *ServeCommand) File() *ConfigFile { return &c.file }

// Run serves until the process is signaled to stop, and then finishes the requests in progress.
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
	c.given = c.givenFlags(parsed)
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
		// A second signal must not kill the process before its temporary directory is removed. Tests often send two:
		// Ctrl-C followed by their cleanup, or Linux's parent-death signal, once for each thread of the parent.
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
		return nil // a stop signal arrived during startup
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

// prepareFiles removes a stale port file, and creates the data directory of an ephemeral node.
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
