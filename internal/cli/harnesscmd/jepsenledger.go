package harnesscmd

import (
	"io"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen/ledger"
)

type jepsenLedger struct {
	File  string `arg:"" optional:"" type:"path" default:"jepsen/ledger.jsonl" help:"Ledger file written by --ledger (default: ${default})."`
	Write string `type:"path" placeholder:"PAGE" help:"Also replace the summary in this Markdown page."`
	cmdutil.JSONFlag
}

func (c *jepsenLedger) Run(out *cmdutil.Console) error {
	entries, err := ledger.Read(c.File)
	if err != nil {
		return err
	}
	if c.Write != "" {
		if err := ledger.Rewrite(c.Write, entries); err != nil {
			return err
		}
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, entries)
	}
	_, err = io.WriteString(out.Stdout, ledger.Table(entries))
	return err
}
