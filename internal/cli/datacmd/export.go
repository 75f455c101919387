package datacmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/export"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// exportSilence is the idle timeout of an export stream. A node sends nothing while it copies its state, for example.
const exportSilence = 2 * time.Minute

// ExportCommand is the command holdfast export.
type ExportCommand struct {
	adminclient.OneNode
	adminclient.StaleFlag
	MasterKeyFlag
	Output string `short:"o" type:"path" placeholder:"FILE" help:"Write to this new file, with mode 0600, instead of standard output."`
	Dir    string `arg:"" optional:"" type:"path" help:"Data directory of a stopped node to export instead of --admin. The directory is not modified."`
}

// Run writes the export. If some data is damaged, it writes everything else and then returns an error.
func (c *ExportCommand) Run(out *cmdutil.Console, parsed *kong.Context) error {
	if c.Dir != "" && slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == "admin" }) {
		return cmdutil.UsageError("pass a data directory or --admin, not both; use --output to name the output file")
	}
	var counts export.Counts
	err := c.toOutput(out, func(w io.Writer) (err error) {
		counts, err = c.export(out, w)
		return err
	})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	cmdutil.Remark(out, "exported "+counts.String())
	if counts.Damaged > 0 {
		return fmt.Errorf(`the export is incomplete because some data is corrupt; lines of type "damaged": %d`, counts.Damaged)
	}
	return nil
}

// toOutput calls write with stdout or the --output file. On failure it removes the file.
func (c *ExportCommand) toOutput(out *cmdutil.Console, write func(io.Writer) error) error {
	if c.Output == "" || c.Output == "-" {
		return write(out.Stdout)
	}
	file, err := os.OpenFile(c.Output, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = write(file); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(c.Output))
	}
	return nil
}

// export writes the export to w, and validates it on the way by parsing each line as an import would.
func (c *ExportCommand) export(out *cmdutil.Console, w io.Writer) (export.Counts, error) {
	produce := c.fromNode
	if c.Dir != "" {
		produce = c.fromDir
		cmdutil.Remark(out, "reading the snapshot and log in "+c.Dir)
	}
	lines, producer := io.Pipe()
	produced := make(chan struct{})
	go func() {
		defer close(produced)
		_ = producer.CloseWithError(produce(out.Ctx, producer)) // never fails
	}()
	buffer := bufio.NewWriterSize(w, 64<<10)
	counts, err := followExport(out, export.NewReader(io.TeeReader(lines, buffer)))
	_ = lines.Close() // never fails
	<-produced
	if err != nil {
		return counts, err
	}
	return counts, buffer.Flush()
}

// followExport reads an export to its end, printing progress and any gaps to stderr.
func followExport(out *cmdutil.Console, records *export.Reader) (counts export.Counts, err error) {
	progress, total := cmdutil.CountProgress(out), 0
	for out.Ctx.Err() == nil {
		record, err := records.Next()
		if errors.Is(err, io.EOF) {
			return counts, nil
		}
		if err != nil {
			return counts, err
		}
		switch r := record.(type) {
		case *export.Header:
			total = r.Messages
			cmdutil.Remark(out, fmt.Sprintf("exporting the state as of %s (log entry %d)", cmdutil.TimeText(r.TimeMS), r.Index))
			if r.OmitsIdentities {
				cmdutil.Remark(out, "accounts, users, access keys, identity policies and tokens are not exported; use holdfast identities export or take a backup")
			}
		case *export.Gap:
			cmdutil.Remark(out, r.String())
		}
		counts.Add(record)
		progress("messages written", counts.Messages, total)
	}
	return counts, context.Cause(out.Ctx)
}

// fromDir exports a data directory as of its last log entry, so messages do not expire while the directory is unused.
func (c *ExportCommand) fromDir(ctx context.Context, w io.Writer) error {
	dir, err := c.directory(c.Dir)
	if err != nil {
		return err
	}
	err = dir.ReadState(ctx, func(v raftfsm.View, loss error) error { return export.Write(w, v, v.Now(), loss) })
	if errors.Is(err, wal.ErrLocked) {
		return fmt.Errorf("a running node is using %s; stop the node, or export from it with --admin unless it was superseded", c.Dir)
	}
	return err
}

func (c *ExportCommand) fromNode(ctx context.Context, w io.Writer) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(exportSilence, func() { cancel(fmt.Errorf("the node %w", adminclient.ErrSilent)) })
	defer silence.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, adminclient.URL(c.Admin)+"/export"+c.Query(url.Values{}), nil)
	if err != nil {
		return fmt.Errorf("address %s: %w", c.Admin, err)
	}
	response, err := adminclient.Send(request)
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // the body is only read
	if response.StatusCode == http.StatusNotFound {
		return fmt.Errorf("%s is not an admin port, or the node's release has no export route; for an older node, stop it and export its data directory", request.URL.Host)
	}
	if response.StatusCode != http.StatusOK {
		data, _ := io.ReadAll(io.LimitReader(response.Body, adminclient.MaxResponseSize))
		return adminclient.ResponseError(response, data)
	}
	if _, err := io.Copy(w, timedReader{response.Body, silence}); err != nil {
		return fmt.Errorf("the stream from the node was interrupted: %w", err)
	}
	return nil
}

// timedReader arms timer with exportSilence for the duration of each Read, to detect a stalled stream.
type timedReader struct {
	from  io.Reader
	timer *time.Timer
}

func (r timedReader) Read(p []byte) (int, error) {
	r.timer.Reset(exportSilence)
	defer r.timer.Stop()
	return r.from.Read(p)
}
