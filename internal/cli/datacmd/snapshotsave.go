package datacmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// backupSilence is the idle timeout of a backup stream. The node takes a snapshot before it sends the first byte.
const backupSilence = 5 * time.Minute

type snapshotSave struct {
	adminclient.OneNode
	backupFile
}

// savedBackup is the JSON output of snapshot save.
type savedBackup struct {
	File string `json:"file"`
	backup.Header
	Damaged uint64 `json:"damaged"` // number of damaged message bodies
}

func (c *snapshotSave) Run(out *cmdutil.Console) error {
	if c.File == "" || c.File == "-" {
		return cmdutil.UsageError("%q: expected a file name", c.File)
	}
	saved, err := c.save(out)
	if errors.Is(err, backup.ErrCutOff) {
		err = fmt.Errorf("%w: the node stopped or failed during the backup; check its log", err)
	}
	if err != nil {
		return fmt.Errorf("nothing saved: %w", cmp.Or(context.Cause(out.Ctx), err))
	}
	text := fmt.Sprintf("saved %s: %s", c.File, backupOrigin(saved.Header))
	if saved.Damaged > 0 {
		text += fmt.Sprintf("\ndamaged bodies on the node: %d; to see whether messages are affected, run: holdfast snapshot verify %s",
			saved.Damaged, cmdutil.ShellQuote(c.File))
	}
	return c.tell(out, saved, text)
}

func (c *snapshotSave) save(out *cmdutil.Console) (savedBackup, error) {
	file, err := backup.Create(c.File)
	if err != nil {
		return savedBackup{}, err
	}
	defer file.Close()
	ctx, cancel := context.WithCancelCause(out.Ctx)
	defer cancel(nil)
	silent := time.AfterFunc(backupSilence, func() { cancel(fmt.Errorf("the node %w", adminclient.ErrSilent)) })
	defer silent.Stop()
	stream, err := c.ask(ctx)
	if err != nil {
		return savedBackup{}, err
	}
	defer stream.Close() //nolint:errcheck // the body is only read
	r, err := backup.NewReader(stream)
	if err != nil {
		return savedBackup{}, err
	}
	show := backupProgress(out, r.Header.Bytes)
	r.Progress = func(done int64) error {
		silent.Reset(backupSilence)
		return show(done)
	}
	damaged, err := file.Save(r, 0)
	return savedBackup{c.File, r.Header, damaged}, err
}

func (c *snapshotSave) ask(ctx context.Context) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, adminclient.URL(c.Admin)+"/backup", nil)
	if err != nil {
		return nil, fmt.Errorf("address %s: %w", c.Admin, err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := adminclient.Send(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close() //nolint:errcheck // read-only
	if response.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%s is not an admin port, or the node runs a release without backups", request.URL.Host)
	}
	data, _ := io.ReadAll(io.LimitReader(response.Body, adminclient.MaxResponseSize))
	return nil, adminclient.ResponseError(response, data)
}
