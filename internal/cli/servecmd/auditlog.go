package servecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/cli/cmdutil"
)

// auditFlags holds the serve flags that configure the audit log.
type auditFlags struct {
	AuditLog  string           `type:"path" placeholder:"FILE|-" help:"Write an audit log of requests to this file as JSON lines; - means stdout."`
	AuditData bool             `help:"Also audit successful sends, receives, deletes, publishes, and PutEvents and PutMetricData requests."`
	AuditSize cmdutil.ByteSize `default:"100MiB" placeholder:"SIZE" help:"Rotate the audit log at this size; 0 disables rotation (default: ${default})."`
	AuditKeep int              `default:"9" placeholder:"N" help:"Number of rotated audit log files to keep (default: ${default})."`

	auditStdout io.Writer // destination for --audit-log=-
}

const (
	// minAuditSize catches an --audit-size without a unit, which would rotate away almost every event.
	minAuditSize = 4 << 10

	// auditStopTimeout is how long shutdown waits for the last audit events to be written.
	auditStopTimeout = 500 * time.Millisecond
)

func (f *auditFlags) checkAudit() error {
	switch {
	case f.AuditData && f.AuditLog == "":
		return errors.New("--audit-data requires --audit-log")
	case f.AuditSize != 0 && f.AuditSize < minAuditSize:
		return fmt.Errorf("--audit-size %s: expected 0, or at least %s", f.AuditSize, cmdutil.ByteSize(minAuditSize))
	case f.AuditKeep < 1:
		return fmt.Errorf("--audit-keep %d: expected at least 1", f.AuditKeep)
	}
	return nil
}

// startAudit starts the audit log if --audit-log is set.
func (b *broker) startAudit(f *auditFlags) error {
	if f.AuditLog == "" {
		return nil
	}
	out := f.auditStdout
	if f.AuditLog != "-" {
		file := audit.File{Path: f.AuditLog, Size: int64(f.AuditSize), Keep: f.AuditKeep}
		if err := file.Check(); err != nil {
			return fmt.Errorf("--audit-log must be a writable file, or - for stdout: %w", err)
		}
		out = file
		b.terminal = false // log rotation tools may send SIGHUP, which must not stop the node
	}
	b.audit = audit.New(out, audit.Config{Data: f.AuditData, Logger: b.log})
	return nil
}

func (b *broker) stopAudit() {
	ctx, cancel := context.WithTimeout(context.Background(), auditStopTimeout)
	defer cancel()
	if err := b.audit.Close(ctx); err != nil {
		b.log.Error("the last audit events could not be written before shutdown", "err", err)
	}
}
