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

// Config is what Run needs.
type Config struct {
	Endpoint    string // from ParseEndpoint
	Journal     string // path of the file that notes what was sent
	OnlyAccount string // of the export; empty: all
	Partial     bool   // take an export that is cut off

	RootCAs *x509.CertPool // for an HTTPS endpoint; nil: the system's

	Getenv   func(string) string // for the credentials and region of AWS
	Now      func() time.Time
	Tell     func(remark string)
	Progress func(what string, done, total int) // total 0: not known
}

// Result is what an import has done, also one that failed.
type Result struct {
	export.Counts     // what the broker has taken in this run, or had already; messages: only the former
	Earlier       int // messages that earlier runs have sent
	Refused       int // messages, attributes and subscriptions, each of which was told
}

// ErrUnfinished marks an error after which another Run can go on.
var ErrUnfinished = errors.New("the import is not finished")

// importer is one call of Run.
type importer struct {
	Config
	plan    *plan
	target  *target
	journal *journal
	result  Result
}

// Run imports an export, or what earlier runs with the same journal have left of it.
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
	// Subscriptions come last, so that no new publish overtakes an old message.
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

// tolerate tells of an error that is the broker's refusal of one item, which need not
// hold up the others. Any other is returned.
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
