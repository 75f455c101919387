// Command holdfast is a message broker compatible with Amazon SQS, SNS and EventBridge,
// and the tools to administer it.
package main

import (
	"context"
	"os"
	"os/signal"

	"holdfast.internal/internal/cli"
	"holdfast.internal/internal/cli/cmdutil"
)

// version is set by the linker (see the Makefile).
var version string

func main() {
	cmdutil.Version = version
	ctx, stop := signal.NotifyContext(context.Background(), cmdutil.StopSignals()...)
	context.AfterFunc(ctx, stop) // a second signal terminates the process immediately
	os.Exit(cli.Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
