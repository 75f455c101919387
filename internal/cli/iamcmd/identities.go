package iamcmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/yamlfile"
)

// IdentitiesCommand is the command holdfast identities.
type IdentitiesCommand struct {
	Apply  identitiesApply  `cmd:"" help:"Create and update the accounts, users, keys and policies in a file, atomically."`
	Export identitiesExport `cmd:"" help:"Print all identities in the format that apply reads, without secrets."`
}

type identitiesApply struct {
	identityClient
	File   string `arg:"" type:"path" help:"YAML or JSON identities file, or - for standard input."`
	DryRun bool   `env:"-" help:"Show the changes without applying them."`
	Prune  bool   `env:"-" help:"Remove identities that are not in the file, in all accounts. Roles, their policies and their accounts are kept."`
}

func (c *identitiesApply) Run(out *cmdutil.Console) error {
	text, err := cmdutil.ReadFileOrStdin(out, c.File)
	if err != nil {
		return err
	}
	file, err := identityfile.Read(text, filepath.Dir(c.File))
	if err != nil {
		return fmt.Errorf("nothing applied: %s: %w", c.File, err)
	}
	if problem := yamlfile.CheckEncoding(text); problem != nil {
		cmdutil.Remark(out, "warning: "+problem.String())
	}
	var report identityfile.Report
	query := url.Values{"dry-run": {strconv.FormatBool(c.DryRun)}, "prune": {strconv.FormatBool(c.Prune)}}
	if err := c.call(out, adminRequest{method: http.MethodPut, path: route{"identities"}, query: query, body: file}, &report); err != nil {
		return err
	}
	for _, warning := range report.Warnings {
		cmdutil.Remark(out, "warning: "+warning)
	}
	summary := fmt.Sprintf("changes made: %d", len(report.Changes))
	switch {
	case len(report.Changes) == 0:
		summary = "nothing to change"
	case c.DryRun:
		summary = "dry run: nothing was changed"
	}
	return c.print(out, report, append(report.Changes, summary)...)
}

type identitiesExport struct{ identityClient }

func (c *identitiesExport) Run(out *cmdutil.Console) error {
	var file json.RawMessage
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"identities"}}, &file); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, file)
	}
	return cmdutil.WriteIndented(out.Stdout, file)
}
