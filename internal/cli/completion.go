package cli

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// completionScripts holds the shell scripts. They call the binary for candidates, so they stay valid after upgrades.
//
//go:embed completions
var completionScripts embed.FS

type completionCommand struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"Shell: bash, zsh or fish."`
}

func (c *completionCommand) Help() string {
	return `The deb and rpm packages install these scripts. Otherwise, add one of these lines to your shell's startup file:

	source <(holdfast completion bash)
	source <(holdfast completion zsh)
	holdfast completion fish | source

The names of queues, topics and buses are fetched from the node that the command would connect to.`
}

func (c *completionCommand) Run(out *cmdutil.Console) error {
	script, err := completionScripts.ReadFile("completions/holdfast." + c.Shell)
	if err != nil {
		return err
	}
	_, err = out.Stdout.Write(script)
	return err
}

// completeFiles is printed instead of candidates to make the shell complete file names.
const completeFiles = ":files"

// completeCommand is the hidden command that the completion scripts call. It reads the command line up to the cursor
// from stdin, and prints one line per candidate: the word, a tab and its description.
type completeCommand struct {
	adminclient.OneNode
	Account         string        `help:"Account whose queue and topic names are completed."`
	CompleteTimeout time.Duration `default:"300ms" help:"Timeout for fetching names from the node."`
}

func (c *completeCommand) Run(out *cmdutil.Console, parsed *kong.Context) error {
	text, err := io.ReadAll(out.Stdin)
	if err != nil {
		return fmt.Errorf("read command line: %w", err)
	}
	line := readPartialLine(parsed.Model.Node, string(text))
	if line.wantsPath() {
		_, err := fmt.Fprintln(out.Stdout, completeFiles)
		return err
	}
	for _, candidate := range c.candidates(out.Ctx, line) {
		if !strings.HasPrefix(candidate, line.prefix) || candidate == "" {
			continue
		}
		if _, err := fmt.Fprintln(out.Stdout, candidate); err != nil {
			return err
		}
	}
	return nil
}

// candidates returns the words that are valid at the cursor. The caller filters them by the prefix typed so far.
func (c *completeCommand) candidates(ctx context.Context, line partialLine) (list []string) {
	switch {
	case line.command == nil:
	case line.value != nil && line.value.Tag.Has("complete"):
		return c.names(ctx, line)
	case line.value != nil:
		return line.value.EnumSlice()
	case line.command.Leaf() || strings.HasPrefix(line.prefix, "-"):
		for _, flag := range slices.Concat(line.command.AllFlags(true)...) {
			list = append(list, "--"+flag.Name+"\t"+flag.Help)
		}
	default:
		for _, command := range line.command.Children {
			if !command.Hidden {
				list = append(list, command.Name+"\t"+command.Help)
			}
		}
	}
	return list
}

// plainName matches names that need no quoting in any shell, which includes all queue and topic names.
var plainName = regexp.MustCompile(`^[\w.-]+$`)

// names fetches resource names from the admin route given by the argument's "complete" struct tag. On any error it
// silently returns no names, because the user is in the middle of typing.
func (c *completeCommand) names(ctx context.Context, line partialLine) (names []string) {
	ctx, cancel := context.WithTimeout(ctx, c.CompleteTimeout)
	defer cancel()
	address, stale := line.flagOr("admin", c.Admin), adminclient.StaleFlag{Stale: true}
	account, err := adminclient.AccountOr(&cmdutil.Console{Ctx: ctx}, address, line.flagOr("account", c.Account), stale)
	if err != nil {
		return nil
	}
	target := adminclient.URL(address) + "/" + line.value.Tag.Get("complete") + stale.Query(url.Values{"account": {account}, "prefix": {line.prefix}})
	var response json.RawMessage
	var page struct{ Items []struct{ Name string } }
	if adminclient.Call(ctx, http.MethodGet, target, nil, c.CompleteTimeout, &response) != nil {
		return nil
	}
	if json.Unmarshal(response, &page) != nil { // the queue and topic routes return a plain array, not a page
		_ = json.Unmarshal(response, &page.Items)
	}
	for _, item := range page.Items {
		if plainName.MatchString(item.Name) {
			names = append(names, item.Name)
		}
	}
	return names
}
