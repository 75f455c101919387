package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/signal"

	"github.com/alecthomas/kong"

	"holdfast.internal/failpoint"
)

type serveCommand struct {
	jsonFlag
	serveFlags
}

// Run serves until the process is told to stop, and then until all that was
// begun is answered.
func (c *serveCommand) Run(out *console, parsed *kong.Context) error {
	outliveReaders()
	logger, err := newLogger(out.stderr, c.LogFormat, c.LogLevel)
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
		return c.printConfig(out.stdout, parsed)
	}
	if c.TestMode {
		if err := failpoint.Listen(); err != nil {
			return err
		}
	}
	c.Memory = limitMemory(c.Memory, logger)
	go limitGarbage(out.ctx)
	c.auditStdout = out.stdout
	if c.Ephemeral {
		// A second signal must not end it before its folder is gone. Tests often send two: Ctrl-C
		// and then their clean-up, or Linux one for each thread of a parent that dies.
		_, release := signal.NotifyContext(out.ctx, stopSignals()...)
		defer release()
	}
	c.leftovers = &leftovers{}
	defer c.leftovers.remove(logger)
	if err := c.prepareFiles(logger); err != nil {
		return err
	}
	b, err := startBroker(out.ctx, &c.serveFlags, logger)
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
	go recountHeap(out.ctx, c.Memory)
	return b.wait(out.ctx)
}

// prepareFiles makes way for the port file, and makes the folder of an ephemeral node.
func (f *serveFlags) prepareFiles(log *slog.Logger) error {
	if f.PortFile != "" {
		if err := clearPortFile(f.PortFile); err != nil {
			return usageError("--port-file %q: %w", f.PortFile, err)
		}
	}
	if f.Ephemeral {
		return f.makeEphemeralFolder(log)
	}
	return nil
}
