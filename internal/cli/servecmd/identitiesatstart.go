package servecmd

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/yamlfile"
)

// identitiesRetry is the time between two attempts to apply --identities.
const identitiesRetry = 250 * time.Millisecond

// readIdentities reads the --identities file and the secrets it refers to. It returns nil if the flag is not set.
func (f *serveFlags) readIdentities(log *slog.Logger) (*identityfile.File, error) {
	if f.Identities == "" {
		return nil, nil
	}
	text, err := os.ReadFile(f.Identities)
	if err != nil {
		return nil, cmdutil.UsageError("--identities: %w", err)
	}
	file, err := identityfile.Read(text, filepath.Dir(f.Identities))
	if err != nil {
		return nil, cmdutil.UsageError("--identities %s: %w", f.Identities, err)
	}
	if problem := yamlfile.CheckEncoding(text); problem != nil {
		log.Warn("identities file may not be read as intended", "file", f.Identities, "reason", problem.String())
	}
	return file, nil
}

// applyIdentities applies the --identities file as soon as the cluster is ready. A single node makes its first attempt
// before it serves, so that the first client's key already exists. A rejected file does not stop the node, which must
// still serve its existing users.
func (b *broker) applyIdentities(ctx context.Context, file *identityfile.File, rootKeyID string) {
	var told string
	settle := func() bool {
		report, err := identityfile.Apply(ctx, b.node, file, identityfile.Options{RootKeyID: rootKeyID})
		_, refused := errors.AsType[*identityfile.RefusedError](err)
		switch {
		case err == nil:
			b.tellApplied(report)
		case refused:
			b.log.Error("the --identities file was rejected and nothing was applied: fix the file, then run holdfast identities apply FILE", "err", err)
		case ctx.Err() == nil && err.Error() != told:
			told = err.Error()
			b.log.Warn("--identities not applied yet", "err", err)
		}
		return err == nil || refused
	}
	if file == nil || b.peerPort == nil && settle() {
		return
	}
	go func() {
		for {
			select {
			case <-b.stopped:
				return
			case <-time.After(identitiesRetry):
				if ready, _ := b.node.Ready(); ready && settle() {
					return
				}
			}
		}
	}()
}

func (b *broker) tellApplied(report identityfile.Report) {
	for _, warning := range report.Warnings {
		b.log.Warn("part of the --identities file has no effect", "why", warning)
	}
	for _, change := range report.Changes {
		b.log.Info("identities changed", "change", change)
	}
	b.log.Info("identities applied", "changes", len(report.Changes))
}
