package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

type manCommand struct {
	Page string `arg:"" optional:"" help:"Page to print: a command such as serve, or holdfast.yaml (default: the overview)."`
	Dir  string `type:"path" placeholder:"DIR" help:"Install all pages in the man1 and man5 subdirectories of DIR."`
}

func (c *manCommand) Help() string {
	return "To read a page that is not installed:\n\n\tholdfast man serve | man -l -"
}

func (c *manCommand) Run(out *cmdutil.Console, parsed *kong.Context) error {
	date, err := manDate()
	if err != nil {
		return err
	}
	pages := manPages(parsed.Model)
	if c.Dir != "" {
		if c.Page != "" {
			return cmdutil.UsageError("--dir installs all pages and cannot be combined with the page name %q", c.Page)
		}
		return writeManPages(c.Dir, pages, date)
	}
	for _, page := range pages {
		if c.Page == "" || c.Page == page.name || "holdfast-"+c.Page == page.name {
			_, err := out.Stdout.Write(page.source(date))
			return err
		}
	}
	return cmdutil.UsageError("unknown man page %q: specify a command listed by holdfast --help, or %s", c.Page, configPageName)
}

func writeManPages(dir string, pages []*manPage, date time.Time) error {
	for _, page := range pages {
		section := filepath.Join(dir, "man"+page.section)
		if err := os.MkdirAll(section, 0o755); err != nil {
			return fmt.Errorf("create man page directory: %w", err)
		}
		if err := os.WriteFile(filepath.Join(section, page.name+"."+page.section), page.source(date), 0o644); err != nil {
			return fmt.Errorf("write man page: %w", err)
		}
	}
	return nil
}

// manDate returns the date of the man pages: SOURCE_DATE_EPOCH if set, else the commit time, else the current time.
func manDate() (time.Time, error) {
	if epoch := os.Getenv("SOURCE_DATE_EPOCH"); epoch != "" {
		seconds, err := strconv.ParseInt(epoch, 10, 64)
		if err != nil {
			return time.Time{}, cmdutil.UsageError("SOURCE_DATE_EPOCH %q: expected seconds since 1970", epoch)
		}
		return time.Unix(seconds, 0), nil
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == "vcs.time" {
				return time.Parse(time.RFC3339, setting.Value)
			}
		}
	}
	return time.Now(), nil
}

const configPageName = "holdfast.yaml"

// manPages returns the overview page, one page per command, and the page of the config file.
func manPages(app *kong.Application) []*manPage {
	pages := []*manPage{overviewPage(app)}
	for _, command := range app.Children {
		if !command.Hidden {
			pages = append(pages, commandPage(command))
		}
		if command.Name == "serve" {
			pages = append(pages, configPage(command))
		}
	}
	return pages
}

func overviewPage(app *kong.Application) *manPage {
	p := newManPage(app.Name, "1", app.Help)
	p.heading("SYNOPSIS")
	p.text("holdfast <command> [flags]")
	p.heading("DESCRIPTION")
	p.text("holdfast serve runs a node. Applications connect to it with the unmodified AWS SDKs or the AWS CLI. " +
		"The other commands connect to the admin port of a running node, or operate on local files. Every command accepts --help.")
	p.heading("COMMANDS")
	for _, command := range app.Children {
		if !command.Hidden {
			p.item("holdfast-"+command.Name+"(1)", command.Help)
		}
	}
	p.heading("ENVIRONMENT")
	p.text("Each command's page lists the environment variables for its flags. Flags take precedence over variables.")
	p.item(adminclient.TokenVariable+", "+adminclient.TokenFileVariable, "A token for the admin port, or the path of a file that contains it.")
	p.item("AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_PROFILE", "An access key or role session for the admin port, used when no token is set.")
	p.item("AWS_ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE, AWS_ROLE_SESSION_NAME", "A web identity for holdfast work, used when no access key is set and the broker requires one.")
	p.item("AWS_CA_BUNDLE", "A PEM file of additional CAs to trust for an HTTPS admin address or import endpoint.")
	p.heading("EXIT STATUS")
	p.item("0", "The command succeeded.")
	p.item(strconv.Itoa(cmdutil.ExitNo), "The command failed, or a check found a problem.")
	p.item(strconv.Itoa(cmdutil.ExitUsage), "The command line, environment or config file is invalid.")
	p.text("serve and jepsen have additional exit codes: see docs/troubleshooting.md and docs/harness.md.")
	p.heading("SEE ALSO")
	p.text(configPageName + "(5)")
	return p
}

func commandPage(command *kong.Node) *manPage {
	p := newManPage("holdfast-"+command.Name, "1", command.Help)
	forms := command.Leaves(true)
	if command.Leaf() {
		forms = []*kong.Node{command}
	}
	p.heading("SYNOPSIS")
	for _, form := range forms {
		p.text("holdfast " + form.Summary())
	}
	p.heading("DESCRIPTION")
	for _, form := range forms {
		if form != command {
			p.subheading(form.FullPath())
		}
		p.text(form.Help + "\n\n" + form.Detail)
		for _, argument := range form.Positional {
			p.item(argument.Summary(), argument.Help)
		}
		describeFlags(p, form, func(flag *kong.Flag) {
			help := flag.Help
			if len(flag.Envs) > 0 {
				help += " Environment variable: " + strings.Join(flag.Envs, ", ") + "."
			}
			p.item(flag.String(), help)
		})
	}
	p.heading("SEE ALSO")
	p.text("holdfast(1), " + configPageName + "(5)")
	return p
}

func configPage(serve *kong.Node) *manPage {
	p := newManPage(configPageName, "5", "Configuration file of a Holdfast node.")
	p.heading("SYNOPSIS")
	p.text("holdfast serve --config /etc/holdfast/holdfast.yaml")
	p.heading("DESCRIPTION")
	p.text("The file is YAML or JSON and is read at startup. Its keys are the flag names of holdfast serve; unknown keys are rejected. " +
		"Flags override environment variables, which override the file. --print-config validates the file without starting a node.\n\n" +
		"\tdata: /var/lib/holdfast\n\tmemory: 2GiB\n\ttrusted-proxy: [10.0.0.0/8, 192.168.0.0/16]")
	p.heading("KEYS")
	describeFlags(p, serve, func(flag *kong.Flag) {
		switch {
		case flag.Name == "config" || flag.Name == "print-config":
		case flag.IsBool():
			p.item(flag.Name+": true|false", flag.Help)
		default:
			p.item(flag.Name+": "+flag.FormatPlaceHolder(), flag.Help)
		}
	})
	p.heading("SEE ALSO")
	p.text("holdfast(1), holdfast-serve(1)")
	return p
}

// describeFlags calls describe for each visible flag of a command, grouped under titles as in --help.
func describeFlags(p *manPage, command *kong.Node, describe func(*kong.Flag)) {
	var titles []string
	groups := map[string][]*kong.Flag{}
	for _, flag := range command.Flags {
		switch {
		case flag.Hidden:
		case flag.Group == nil:
			describe(flag)
		default:
			title := strings.TrimSuffix(flag.Group.Title, ":")
			if groups[title] == nil {
				titles = append(titles, title)
			}
			groups[title] = append(groups[title], flag)
		}
	}
	for _, title := range titles {
		p.subheading(title)
		for _, flag := range groups[title] {
			describe(flag)
		}
	}
}
