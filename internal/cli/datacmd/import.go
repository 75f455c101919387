package datacmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"holdfast.internal/export"
	"holdfast.internal/export/importer"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// ImportCommand is the command holdfast import.
type ImportCommand struct {
	Endpoint     string `default:"http://127.0.0.1:4566" placeholder:"URL" help:"URL of the target broker's API port (default: ${default}). Credentials, region and CA come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_CA_BUNDLE."`
	OnlyAccount  string `placeholder:"ID" help:"Import only this account from the file, into the account that the credentials belong to."`
	Partial      bool   `help:"Import the complete lines of a truncated file."`
	ProgressFile string `type:"path" placeholder:"FILE" help:"File that records progress, so that an interrupted import can resume (default: <file>.progress)."`
	File         string `arg:"" type:"path" help:"File written by holdfast export."`
}

// Run imports the file. If the broker rejects some items, it sends all the others and then returns an error.
func (c *ImportCommand) Run(out *cmdutil.Console) error {
	endpoint, err := importer.ParseEndpoint(c.Endpoint)
	if err != nil {
		return cmdutil.UsageError("--endpoint %w", err)
	}
	if info, err := os.Stat(c.File); c.File == "-" || err == nil && !info.Mode().IsRegular() {
		return cmdutil.UsageError("%q is not a regular file; import validates the whole export before it sends anything, so save it to a file first", c.File)
	}
	file, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // read-only
	journal := cmp.Or(c.ProgressFile, c.File+".progress")
	adminclient.WarnOfIgnoredAWSConfig(out, "import", endpoint)
	bundle := adminclient.AWSCABundle()
	result, err := importer.Run(out.Ctx, file, importer.Config{
		Endpoint: endpoint, Journal: journal, OnlyAccount: c.OnlyAccount, Partial: c.Partial, RootCAs: bundle.Roots,
		Getenv: os.Getenv, Now: time.Now, Tell: func(text string) { cmdutil.Remark(out, text) }, Progress: cmdutil.CountProgress(out),
	})
	if result.Earlier > 0 {
		cmdutil.Remark(out, fmt.Sprintf("messages already sent by earlier runs, according to %s: %d", journal, result.Earlier))
	}
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", c.File, bundle.Explain(err), importAdvice(err, result))
	}
	if _, err := fmt.Fprintln(out.Stdout, "imported", result.Counts); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	if result.Refused > 0 {
		return fmt.Errorf("the import finished, but some items were rejected by the broker: %d", result.Refused)
	}
	return nil
}

func importAdvice(err error, result importer.Result) string {
	switch {
	case errors.Is(err, importer.ErrJournal):
		return "To send all messages again from the start, pass a new --progress-file."
	case errors.Is(err, importer.ErrUnknownKey):
		return fmt.Sprintf("Messages sent so far: %d. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to a key of that account. "+
			"Import multiple accounts one at a time with --only-account.", result.Earlier+result.Messages)
	case errors.Is(err, importer.ErrBadSignature):
		return fmt.Sprintf("Messages sent so far: %d. Check the secret access key, and set AWS_REGION to the region of the target cluster.",
			result.Earlier+result.Messages)
	case errors.Is(err, importer.ErrUnfinished):
		return fmt.Sprintf("Messages sent so far: %d. Run the same command again to resume.", result.Earlier+result.Messages)
	case errors.Is(err, export.ErrTruncated):
		return "Nothing was sent. Export again, or use --partial to import the complete lines."
	}
	return "Nothing was sent."
}
