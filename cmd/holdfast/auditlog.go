package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
)

// auditFlags are those of serve that make an audit log.
type auditFlags struct {
	AuditLog  string   `type:"path" placeholder:"FILE|-" help:"Write who did what to this file, or to stdout, as JSON lines."`
	AuditData bool     `help:"Audit also sends, receives, deletes and publishes that succeed."`
	AuditSize byteSize `default:"100MiB" placeholder:"SIZE" help:"Size at which the audit file becomes FILE.1; 0: never (${default})."`
	AuditKeep int      `default:"9" placeholder:"N" help:"How many such files stay (${default})."`

	auditStdout io.Writer // what - stands for
}

const (
	// minAuditSize catches a size whose unit was forgotten, with which hardly an event would stay.
	minAuditSize = 4 << 10

	// auditStopTimeout is how long a stop waits for the last events to be written.
	auditStopTimeout = 500 * time.Millisecond
)

func (f *auditFlags) checkAudit() error {
	switch {
	case f.AuditData && f.AuditLog == "":
		return errors.New("--audit-data needs --audit-log")
	case f.AuditSize != 0 && f.AuditSize < minAuditSize:
		return fmt.Errorf("--audit-size %s: want 0, or at least %s", f.AuditSize, byteSize(minAuditSize))
	case f.AuditKeep < 1:
		return fmt.Errorf("--audit-keep %d: want at least 1", f.AuditKeep)
	}
	return nil
}

// startAudit starts the audit log, if there is to be one.
func (b *broker) startAudit(f *auditFlags) error {
	if f.AuditLog == "" {
		return nil
	}
	out := f.auditStdout
	if f.AuditLog != "-" {
		file := audit.File{Path: f.AuditLog, Size: int64(f.AuditSize), Keep: f.AuditKeep}
		if err := file.Check(); err != nil {
			return fmt.Errorf("--audit-log wants a file, or - for stdout: %w", err)
		}
		out = file
		b.terminal = false // SIGHUP may come from who has rotated the file
	}
	b.audit = audit.New(out, audit.Config{Data: f.AuditData, Logger: b.log})
	return nil
}

func (b *broker) stopAudit() {
	ctx, cancel := context.WithTimeout(context.Background(), auditStopTimeout)
	defer cancel()
	if err := b.audit.Close(ctx); err != nil {
		b.log.Error("audit log lacks its end", "err", err)
	}
}

// auditText is the row of the audit log in the table of status.
func auditText(s *admin.Status) string {
	if s.Audit == nil {
		return ""
	}
	counts := fmt.Sprintf("%d written, %d lost", s.Audit.Written, s.Audit.Lost)
	if s.Audit.Error != "" {
		return "stopped: " + counts
	}
	return counts
}
