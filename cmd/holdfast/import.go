package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"holdfast.internal/export"
	"holdfast.internal/export/importer"
)

type importCommand struct {
	Endpoint     string `default:"http://127.0.0.1:4566" placeholder:"URL" help:"API port of the broker (${default}). Requests are signed with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, if set."`
	OnlyAccount  string `placeholder:"ID" help:"Import this account of the file alone, into the account of the credentials."`
	Partial      bool   `help:"Import what there is of a file that is cut off."`
	ProgressFile string `type:"path" placeholder:"FILE" help:"Where to note what was sent, so that another run goes on from there (<file>.progress)."`
	File         string `arg:"" type:"path" help:"What export has written."`
}

// Run answers no if the broker has refused anything, after it has sent all the rest.
func (c *importCommand) Run(out *console) error {
	endpoint, err := importer.ParseEndpoint(c.Endpoint)
	if err != nil {
		return usageError("--endpoint %w", err)
	}
	if info, err := os.Stat(c.File); c.File == "-" || err == nil && !info.Mode().IsRegular() {
		return usageError("%q is no regular file; an export is checked before it is sent, so save it first", c.File)
	}
	file, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // only read
	journal := cmp.Or(c.ProgressFile, c.File+".progress")
	result, err := importer.Run(out.ctx, file, importer.Config{
		Endpoint: endpoint, Journal: journal, OnlyAccount: c.OnlyAccount, Partial: c.Partial,
		Getenv: os.Getenv, Now: time.Now, Tell: func(text string) { remark(out, text) }, Progress: countProgress(out),
	})
	if result.Earlier > 0 {
		remark(out, fmt.Sprintf("messages that were sent before, according to %s: %d", journal, result.Earlier))
	}
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", c.File, err, importAdvice(err, result))
	}
	if _, err := fmt.Fprintln(out.stdout, "imported", result.Counts); err != nil {
		return fmt.Errorf("write answer: %w", err)
	}
	if result.Refused > 0 {
		return fmt.Errorf("all is imported but what the broker has refused: %d", result.Refused)
	}
	return nil
}

func importAdvice(err error, result importer.Result) string {
	switch {
	case errors.Is(err, importer.ErrJournal):
		return "To send all messages from the start, name a new --progress-file."
	case errors.Is(err, importer.ErrUnknownKey):
		return fmt.Sprintf("Messages sent so far: %d. The broker wants a key of that account in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; "+
			"import several accounts one by one, with --only-account.", result.Earlier+result.Messages)
	case errors.Is(err, importer.ErrUnfinished):
		return fmt.Sprintf("Messages sent so far: %d. Run the same command again to go on.", result.Earlier+result.Messages)
	case errors.Is(err, export.ErrTruncated):
		return "Nothing was sent. Export again, or take what there is with --partial."
	}
	return "Nothing was sent."
}
