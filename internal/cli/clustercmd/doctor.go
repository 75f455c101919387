package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/trouble"
)

var errNoFindings = errors.New("GET /trouble was not found: the node runs an older version, or this address is not its admin port")

// DoctorCommand is the command holdfast doctor.
type DoctorCommand struct {
	All    doctorAll    `cmd:"" default:"withargs" help:"Check the node, its peers, and resources such as queues, topics and schedules (the default). Exits with 1 if there are findings."`
	Queues doctorQueues `cmd:"" help:"Check only resources, not nodes. Exits with 1 if there are findings."`
}

// Help returns the text that kong shows below the command's summary.
func (*DoctorCommand) Help() string {
	return "Without a subcommand, doctor runs all checks. For its flags, such as --only, --fail-on and --json, see holdfast doctor all --help."
}

type doctorAll struct{ doctorQueues }

func (c *doctorAll) Run(out *cmdutil.Console) error {
	c.nodes = true
	return c.doctorQueues.Run(out)
}

type doctorQueues struct {
	nodes bool // whether to include findings about nodes

	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"Check only resources in this account."`
	Prefix  string `placeholder:"TEXT" help:"Check only resources whose names start with this prefix."`
	Only    string `enum:"trouble,advice," default:"" placeholder:"trouble|advice" help:"List only current problems (trouble) or only configuration advice (default: both)."`
	FailOn  string `enum:"advice,warning,critical" default:"advice" placeholder:"advice|warning|critical" help:"Exit with 1 only if a listed finding has this severity or a higher one (default: ${default})."`
	Limit   int    `default:"100" env:"HOLDFAST_QUEUES_LIMIT" placeholder:"N" help:"Maximum number of findings, most severe first, 1 to 1000 (default: ${default})."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *doctorQueues) Validate() error {
	if c.Limit < 1 || c.Limit > admin.MaxFindings {
		return fmt.Errorf("--limit %d: expected 1 to %d", c.Limit, admin.MaxFindings)
	}
	return nil
}

func (c *doctorQueues) Run(out *cmdutil.Console) error {
	found, err := c.ask(out.Ctx)
	if err != nil {
		return err
	}
	if err := c.write(out.Stdout, found); err != nil {
		return err
	}
	if slices.ContainsFunc(found.Findings, c.fails) {
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
	}
	return nil
}

// fails reports whether f is at least as severe as --fail-on. A severity that only a newer node knows always is.
func (c *doctorQueues) fails(f trouble.Finding) bool {
	order := []trouble.Severity{trouble.Critical, trouble.Warning, trouble.Advice}
	return slices.Index(order, f.Severity) <= slices.Index(order, trouble.Severity(c.FailOn))
}

func (c *doctorQueues) ask(ctx context.Context) (found trouble.Selection, err error) {
	address := adminclient.CurrentAdmin(ctx, c.Admin)
	query := url.Values{
		"account": {c.Account}, "prefix": {c.Prefix}, "only": {c.Only}, "limit": {strconv.Itoa(c.Limit)},
		"nodes": {strconv.FormatBool(c.nodes)}, "fresh": {"true"}, "admin": {adminclient.WithoutUser(address)},
	}
	err = adminclient.Call(ctx, http.MethodGet, address+"/trouble"+c.Query(query), nil, adminclient.ReadTimeout, &found)
	if responded := adminclient.CurrentAdmin(ctx, c.Admin); err == nil && responded != address {
		// The suggested commands must name an address that works.
		query.Set("admin", adminclient.WithoutUser(responded))
		found = trouble.Selection{}
		err = adminclient.Call(ctx, http.MethodGet, responded+"/trouble"+c.Query(query), nil, adminclient.ReadTimeout, &found)
	}
	if adminclient.HasStatus(err, http.StatusNotFound) {
		err = errNoFindings
	}
	return found, err
}

func (c *doctorQueues) write(w io.Writer, found trouble.Selection) error {
	if c.JSON {
		return cmdutil.WriteJSON(w, found)
	}
	text := findingsText(found.Findings) + countsText(found.Counts)
	if found.More > 0 {
		text += fmt.Sprintf("; %d not shown: raise --limit or filter with --prefix", found.More)
	}
	_, err := fmt.Fprintln(w, text)
	return err
}

// findingsText formats each finding as a paragraph, with the suggested command on a line of its own.
func findingsText(findings []trouble.Finding) string {
	var text strings.Builder
	for _, f := range findings {
		since := time.UnixMilli(f.SinceMS).UTC().Format(time.RFC3339)
		if f.OrEarlier {
			since += " or earlier"
		}
		fmt.Fprintf(&text, "%s: %s: %s, since %s\n  %s\n", f.Severity, cmdutil.OneLine(f.Subject.String()), f.Kind, since, cmdutil.OneLine(f.Text))
		if f.Command != "" {
			fmt.Fprintf(&text, "    %s\n", cmdutil.OneLine(f.Command))
		}
		text.WriteString("\n")
	}
	return text.String()
}

func countsText(counts map[trouble.Severity]int) string {
	critical, warning, advice := counts[trouble.Critical], counts[trouble.Warning], counts[trouble.Advice]
	if critical+warning+advice == 0 {
		return "no findings"
	}
	return fmt.Sprintf("findings: %d critical, %d warning, %d advice", critical, warning, advice)
}
