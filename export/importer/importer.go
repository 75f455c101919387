package importer

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"time"

	"holdfast.internal/export"
)

// Config configures Run.
type Config struct {
	Endpoint    string // URL returned by ParseEndpoint
	Journal     string // path of the file that records the import's progress
	OnlyAccount string // import only this account of the export; empty means all
	Partial     bool   // accept a truncated export

	RootCAs *x509.CertPool // CAs for an HTTPS endpoint; nil means the system's CAs

	Getenv   func(string) string // looks up the AWS credential and region variables
	Now      func() time.Time
	Tell     func(remark string)
	Progress func(what string, done, total int) // total is 0 if unknown
}

// Result summarizes what an import did. It is valid even if the import failed.
type Result struct {
	export.Counts     // items created or found to exist; Messages counts only those sent in this run
	Earlier       int // messages sent by earlier runs
	Refused       int // rejected messages, attributes and subscriptions, each reported through Config.Tell
}

// ErrUnfinished wraps an error after which the import can be resumed by calling Run again.
var ErrUnfinished = errors.New("the import is not finished")

// importer holds the state of one call to Run.
type importer struct {
	Config
	plan    *plan
	target  *target
	journal *journal
	result  Result
}

// Run imports an export. If earlier runs used the same journal, it resumes where they stopped.
func Run(ctx context.Context, file io.ReadSeeker, c Config) (_ Result, err error) {
	p, err := readPlan(ctx, file, c)
	if err != nil {
		return Result{}, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return Result{}, fmt.Errorf("rewind the export file: %w", err)
	}
	t, err := newTarget(c, p.header)
	if err != nil {
		return Result{}, err
	}
	defer t.http.CloseIdleConnections()
	j, err := openJournal(c.Journal, p.digest.Sum64())
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, j.close()) }()
	im := &importer{Config: c, plan: p, target: t, journal: j}
	// Subscriptions are created last, so that no newly published message gets ahead of an imported message.
	for _, step := range []func(context.Context) error{
		im.createQueues,
		im.createTopics,
		func(ctx context.Context) error { return im.sendMessages(ctx, file) },
		im.finishQueues,
		im.finishTopics,
		im.subscribe,
	} {
		if err := step(ctx); err != nil {
			return im.result, fmt.Errorf("%w: %w", ErrUnfinished, err)
		}
	}
	return im.result, nil
}

// tolerate reports and counts err if it is the broker's rejection of a single item, and returns nil so that the import
// continues. It returns any other error.
func (im *importer) tolerate(line int, what string, err error) error {
	if err == nil {
		return nil
	}
	if !isRefusal(err) {
		return failure(line, what, err)
	}
	im.result.Refused++
	im.Tell("rejected: " + failure(line, what, err).Error())
	return nil
}
