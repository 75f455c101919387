package cli

import (
	"fmt"
	"go/doc/comment"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

var helpOptions = kong.HelpOptions{Compact: true, NoExpandSubcommands: true, WrapUpperBound: 100, ValueFormatter: kong.DefaultHelpValueFormatter}

// The commands, and the flags of serve, that --help describes. --help-all describes the others too.
var (
	everydayCommands   = []string{"serve", "status", "console", "doctor", "apply", "queue", "topic", "bus", "schedule", "work"}
	everydayServeFlags = []string{
		"config", "data", "listen", "admin", "node", "insecure", "resources", "memory", "log-level",
		"cluster", "region", "lambda", "ephemeral",
	}
)

// helpAllFlag is the type of --help-all.
type helpAllFlag bool

// BeforeReset is the kong hook that runs before required arguments are checked, as for --help.
func (helpAllFlag) BeforeReset(ctx *kong.Context) error {
	commands, flags := rareParts(ctx)
	for _, command := range commands {
		command.Group = &kong.Group{Key: "other", Title: "Other commands:"}
	}
	for _, flag := range flags {
		if flag.Group == nil {
			flag.Group = &kong.Group{Key: "other", Title: "Other flags:"}
		}
	}
	defer ctx.Exit(0)
	return kong.DefaultHelpPrinter(helpOptions, ctx)
}

// printShortHelp implements --help.
func printShortHelp(options kong.HelpOptions, ctx *kong.Context) error {
	commands, flags := rareParts(ctx)
	var names []string
	for _, command := range commands {
		command.Hidden, names = true, append(names, command.Name)
	}
	for _, flag := range flags {
		flag.Hidden = true
	}
	err := kong.DefaultHelpPrinter(options, ctx)
	switch {
	case err != nil:
	case len(commands) > 0:
		list := new(comment.Parser).Parse(strings.Join(names, ", "))
		wrapped := (&comment.Printer{TextPrefix: "  ", TextWidth: 78}).Text(list)
		_, err = fmt.Fprintf(ctx.Stdout, "\nOther commands, which \"holdfast --help-all\" describes:\n%s", wrapped)
	case len(flags) > 0:
		_, err = fmt.Fprintf(ctx.Stdout, "\nRun \"holdfast serve --help-all\" for %d more flags: TLS, encryption, backups, auditing and limits.\n", len(flags))
	}
	return err
}

// rareParts returns the commands or flags that --help leaves out for the selected command.
func rareParts(ctx *kong.Context) (commands []*kong.Node, flags []*kong.Flag) {
	switch selected := ctx.Selected(); {
	case selected == nil:
		commands = slices.DeleteFunc(slices.Clone(ctx.Model.Children), func(command *kong.Node) bool {
			return command.Hidden || slices.Contains(everydayCommands, command.Name)
		})
	case selected.Path() == "serve":
		flags = slices.DeleteFunc(slices.Clone(selected.Flags), func(flag *kong.Flag) bool {
			return flag.Hidden || slices.Contains(everydayServeFlags, flag.Name)
		})
	}
	return commands, flags
}
