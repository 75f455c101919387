package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"

	"github.com/alecthomas/kong"
)

// Exit codes that all subcommands share. Those of serve from 3 on are
// cluster.ExitCorrupt and its neighbours.
const (
	exitNo    = 1 // the answer is no, or the work failed
	exitUsage = 2 // the command line, the environment or the config file is wrong
)

// grammar is the command line. Every flag has a twin in the environment,
// HOLDFAST_ and its name in upper case, but for switches such as --force: left in a
// shell, they would change what a later command does.
type grammar struct {
	Serve      serveCommand      `cmd:"" help:"Run a Holdfast node."`
	Settings   settingsCommand   `cmd:"" help:"Show or change cluster-wide settings."`
	Status     statusCommand     `cmd:"" help:"Show the status of one or more nodes."`
	Console    consoleCommand    `cmd:"" help:"Print a single-use sign-in link for the web console, valid for one minute."`
	Doctor     doctorCommand     `cmd:"" help:"Diagnose problems and suggest commands that fix them."`
	Queue      queueCommand      `cmd:"" help:"Manage queues, send and inspect messages, and redrive dead letters."`
	Topic      topicCommand      `cmd:"" help:"Manage topics, subscriptions and pending deliveries, and publish messages."`
	Apply      applyCommand      `cmd:"" help:"Create and update the queues, topics and subscriptions that a YAML file declares."`
	Account    accountCommand    `cmd:"" help:"Manage accounts and their quotas."`
	User       userCommand       `cmd:"" help:"Manage the users of an account."`
	Key        keyCommand        `cmd:"" help:"Manage access keys."`
	Policy     policyCommand     `cmd:"" help:"Manage and test the policies that authorize users."`
	Token      tokenCommand      `cmd:"" help:"Manage bearer tokens for the admin port."`
	Identities identitiesCommand `cmd:"" help:"Apply or export a file of accounts, users, keys and policies."`
	Member     memberCommand     `cmd:"" help:"List, add, remove, replace or move cluster members."`
	Drain      drainCommand      `cmd:"" help:"Stop a node gracefully, provided that the cluster keeps its quorum."`
	Snapshot   snapshotCommand   `cmd:"" help:"Save, verify or restore a backup."`
	Cert       certCommand       `cmd:"" help:"Create and renew the mTLS certificates that nodes use to authenticate each other."`
	Recover    recoverCommand    `cmd:"" help:"Force a new single-node cluster from surviving data after permanent quorum loss."`
	WAL        walCommand        `cmd:"" name:"wal" help:"Verify or print the write-ahead log in a data directory."`
	Export     exportCommand     `cmd:"" help:"Export queues, messages and topics as JSON lines."`
	Import     importCommand     `cmd:"" help:"Import an export file into a broker."`
	Bench      benchCommand      `cmd:"" help:"Measure throughput and latency."`
	Jepsen     jepsenCommand     `cmd:"" help:"Inject faults into a test cluster and check its guarantees."`
	Echo       echoCommand       `cmd:"" name:"bench-echo" hidden:"" help:"Run the echo server that bench uses as a baseline."`
	Completion completionCommand `cmd:"" help:"Print the completion script for bash, zsh or fish."`
	Complete   completeCommand   `cmd:"" hidden:"" help:"Print completion candidates (called by the completion scripts)."`
	Man        manCommand        `cmd:"" help:"Print or install the man pages."`
	Version    versionCommand    `cmd:"" help:"Print the version (also: --version)."`
}

// console is what a subcommand may touch of the process that it runs in.
type console struct {
	ctx    context.Context // done when the process is asked to stop
	stdin  io.Reader
	stdout io.Writer
	stderr io.Writer
}

// exitError is an error that ends the process with a code of its own.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string { return e.err.Error() }

func (e *exitError) Unwrap() error { return e.err }

// usageError says that flags, each good by itself, do not go together.
func usageError(format string, args ...any) error {
	return &exitError{exitUsage, fmt.Errorf(format, args...)}
}

// run executes one command line and returns the exit code. Cancelling ctx is
// what SIGTERM is to a process.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	parsed, done, err := parse(args, stdout, stderr)
	if done {
		return 0
	}
	if err == nil {
		err = parsed.Run(&console{withAdminList(ctx, parsed.Selected()), stdin, stdout, stderr})
	}
	if err == nil {
		return 0
	}
	if text := err.Error(); text != "" {
		_, _ = fmt.Fprintln(stderr, "holdfast:", text)
	}
	if len(args) > 0 && args[0] == "jepsen" {
		return jepsenExitCode(err)
	}
	return exitCode(err)
}

// parse turns a command line into a command that is ready to Run. done says
// that the line asked for help only, which is written.
func parse(args []string, stdout, stderr io.Writer) (parsed *kong.Context, done bool, err error) {
	if len(args) == 0 {
		return nil, false, usageError("no command given: run holdfast --help to list the commands, or holdfast serve to start a node")
	}
	if args[0] == "--version" { // no flag of the grammar, where every command would inherit it
		args = append([]string{"version"}, args[1:]...)
	}
	if args[0] == "help" {
		args = append([]string{"--help"}, args[1:]...)
	}
	g := &grammar{}
	parser, err := newParser(g, func(int) { done = true }, stdout, stderr)
	if err != nil {
		return nil, false, err
	}
	parsed, err = parser.Parse(args)
	if err != nil && !done {
		err = &exitError{exitUsage, cmp.Or(explainUnknownCommand(parser.Model, args), g.Serve.file.locate(err))}
	}
	return parsed, done, err
}

func newParser(g *grammar, exit func(int), stdout, stderr io.Writer) (*kong.Kong, error) {
	options := append(valueReaders(),
		kong.Name("holdfast"),
		kong.Description("A replicated message broker compatible with Amazon SQS and SNS."),
		kong.DefaultEnvars(envPrefix),
		kong.Bind(&g.Serve.file),
		kong.Resolvers(kong.ResolverFunc(resolveAdmin)),
		kong.ExplicitGroups([]kong.Group{
			{Key: "cluster", Title: "Cluster flags:"},
			{Key: "settings", Title: "Initial cluster settings (after the first start, use holdfast settings set):"},
			{Key: "test", Title: "Testing flags:"},
		}),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true, WrapUpperBound: 100}),
		kong.Writers(stdout, stderr),
		kong.Exit(exit),
	)
	parser, err := kong.New(g, options...)
	if err != nil {
		return nil, fmt.Errorf("build the command line: %w", err)
	}
	return parser, nil
}

func exitCode(err error) int {
	if exit, ok := errors.AsType[*exitError](err); ok {
		return exit.code
	}
	return exitNo
}

// version is set by the linker (see the Makefile).
var version string

// buildVersion names this build: as the Makefile says, or the module version
// that `go install` recorded.
func buildVersion() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return "unversioned"
}

type versionCommand struct {
	jsonFlag
}

func (c *versionCommand) Run(out *console) error {
	if c.JSON {
		return writeJSON(out.stdout, map[string]string{"version": buildVersion()})
	}
	_, err := fmt.Fprintln(out.stdout, "holdfast", buildVersion())
	return err
}
