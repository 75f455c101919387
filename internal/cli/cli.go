package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clustercmd"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/datacmd"
	"holdfast.internal/internal/cli/eventcmd"
	"holdfast.internal/internal/cli/harnesscmd"
	"holdfast.internal/internal/cli/iamcmd"
	"holdfast.internal/internal/cli/queuecmd"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/cli/workcmd"
)

// grammar defines the command line for kong. Every flag can also be set by an environment variable: HOLDFAST_ followed
// by the flag name in upper case. Switches such as --force are exempt, because a variable left set in a shell would
// change what a later command does.
type grammar struct {
	HelpAll helpAllFlag `hidden:"" env:"-" help:"Show all commands or flags."`

	Serve      servecmd.ServeCommand      `cmd:"" help:"Run a Holdfast node."`
	Status     clustercmd.StatusCommand   `cmd:"" help:"Show the status of one or more nodes."`
	Console    clustercmd.ConsoleCommand  `cmd:"" help:"Print a single-use sign-in link for the web console, valid for one minute."`
	Doctor     clustercmd.DoctorCommand   `cmd:"" help:"Diagnose problems and suggest commands that fix them."`
	Apply      queuecmd.ApplyCommand      `cmd:"" help:"Create and update the queues, topics and other resources that a YAML file declares."`
	Queue      queuecmd.QueueCommand      `cmd:"" help:"Manage queues, send and inspect messages, and redrive dead letters."`
	Topic      queuecmd.TopicCommand      `cmd:"" help:"Manage topics, subscriptions and pending deliveries, and publish messages."`
	Bus        eventcmd.BusCommand        `cmd:"" help:"List event buses and rules, test events against them, and manage their deliveries."`
	Schedule   eventcmd.ScheduleCommand   `cmd:"" help:"List schedules and manage their deliveries."`
	Work       workcmd.WorkCommand        `cmd:"" help:"Run a command for each message of a queue."`
	Settings   clustercmd.SettingsCommand `cmd:"" help:"Show or change cluster-wide settings."`
	Function   queuecmd.FunctionCommand   `cmd:"" help:"Bind functions to URLs, and inspect them and their event source mappings."`
	Account    iamcmd.AccountCommand      `cmd:"" help:"Manage accounts and their quotas."`
	User       iamcmd.UserCommand         `cmd:"" help:"Manage the users of an account."`
	Role       iamcmd.RoleCommand         `cmd:"" help:"Show roles, and revoke their sessions."`
	Key        iamcmd.KeyCommand          `cmd:"" help:"Manage access keys."`
	Policy     iamcmd.PolicyCommand       `cmd:"" help:"Manage and test the policies that authorize users."`
	OIDC       iamcmd.OIDCCommand         `cmd:"" name:"oidc" help:"List OpenID Connect providers, and store their public keys."`
	Token      iamcmd.TokenCommand        `cmd:"" help:"Manage bearer tokens for the admin port."`
	Identities iamcmd.IdentitiesCommand   `cmd:"" help:"Apply or export a file of accounts, users, keys and policies."`
	Member     clustercmd.MemberCommand   `cmd:"" help:"List, add, remove, replace or move cluster members."`
	Drain      clustercmd.DrainCommand    `cmd:"" help:"Stop a node gracefully, provided that the cluster keeps its quorum."`
	Snapshot   datacmd.SnapshotCommand    `cmd:"" help:"Save, verify or restore a backup."`
	Cert       clustercmd.CertCommand     `cmd:"" help:"Create and renew the mTLS certificates that nodes use to authenticate each other."`
	Recover    datacmd.RecoverCommand     `cmd:"" help:"Force a new single-node cluster from surviving data after permanent quorum loss, or fail over to a standby."`
	WAL        datacmd.WALCommand         `cmd:"" name:"wal" help:"Verify or print the write-ahead log in a data directory."`
	Export     datacmd.ExportCommand      `cmd:"" help:"Export queues, messages and topics as JSON lines."`
	Import     datacmd.ImportCommand      `cmd:"" help:"Import an export file into a broker."`
	Bench      harnesscmd.BenchCommand    `cmd:"" help:"Measure throughput and latency."`
	Jepsen     harnesscmd.JepsenCommand   `cmd:"" help:"Inject faults into a test cluster and check its guarantees."`
	Echo       harnesscmd.EchoCommand     `cmd:"" name:"bench-echo" hidden:"" help:"Run the echo server that bench uses as a baseline."`
	Completion completionCommand          `cmd:"" help:"Print the completion script for bash, zsh or fish."`
	Complete   completeCommand            `cmd:"" hidden:"" help:"Print completion candidates (called by the completion scripts)."`
	Man        manCommand                 `cmd:"" help:"Print or install the man pages."`
	Version    versionCommand             `cmd:"" help:"Print the version (also: --version)."`
}

// Run executes one command line and returns the exit code. Cancelling ctx has the same effect as SIGTERM.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	parsed, done, err := parse(args, stdout, stderr)
	if done {
		return 0
	}
	if err == nil {
		err = parsed.Run(&cmdutil.Console{Ctx: adminclient.WithAdminList(ctx, parsed.Selected()), Stdin: stdin, Stdout: stdout, Stderr: stderr})
	}
	if err == nil {
		return 0
	}
	if text := err.Error(); text != "" {
		_, _ = fmt.Fprintln(stderr, "holdfast:", text)
	}
	if len(args) > 0 && args[0] == "jepsen" {
		return harnesscmd.JepsenExitCode(err)
	}
	return cmdutil.ExitCode(err)
}

// parse turns a command line into a command that is ready to run. done is true if the arguments only asked for help,
// which has then already been printed.
func parse(args []string, stdout, stderr io.Writer) (parsed *kong.Context, done bool, err error) {
	if len(args) == 0 {
		return nil, false, cmdutil.UsageError("no command given: run holdfast --help to list the commands, or holdfast serve to start a node")
	}
	if args[0] == "--version" { // not declared as a root flag, because every subcommand would inherit it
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
		err = &cmdutil.ExitError{Code: cmdutil.ExitUsage, Err: cmp.Or(explainUnknownCommand(parser.Model, args), g.Serve.File().Locate(err))}
	}
	return parsed, done, err
}

func newParser(g *grammar, exit func(int), stdout, stderr io.Writer) (*kong.Kong, error) {
	options := append(cmdutil.ValueReaders(),
		kong.Name("holdfast"),
		kong.Description("A replicated message broker compatible with Amazon SQS, SNS and EventBridge."),
		kong.DefaultEnvars(cmdutil.EnvPrefix),
		kong.Bind(g.Serve.File()),
		kong.Resolvers(kong.ResolverFunc(servecmd.ResolveAdmin)),
		kong.ExplicitGroups([]kong.Group{
			{Key: "cluster", Title: "Cluster flags:"},
			{Key: "settings", Title: "Initial cluster settings (after the first start, use holdfast settings set):"},
			{Key: "test", Title: "Testing flags:"},
		}),
		kong.ConfigureHelp(helpOptions),
		kong.Help(printShortHelp),
		kong.Writers(stdout, stderr),
		kong.Exit(exit),
	)
	parser, err := kong.New(g, options...)
	if err != nil {
		return nil, fmt.Errorf("build the command line: %w", err)
	}
	return parser, nil
}

type versionCommand struct {
	cmdutil.JSONFlag
}

func (c *versionCommand) Run(out *cmdutil.Console) error {
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, map[string]string{"version": cmdutil.BuildVersion()})
	}
	_, err := fmt.Fprintln(out.Stdout, "holdfast", cmdutil.BuildVersion())
	return err
}
