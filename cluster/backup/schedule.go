package backup

import (
	"context"
	"io"
	"log/slog"
	"math"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// lookEvery is how often the wall clock is polled. A long timer would not follow a clock step or a suspend.
	lookEvery = time.Second

	// retryAfter is the delay after a failed backup, unless Schedule.Every is shorter.
	retryAfter = time.Minute
)

// Schedule makes periodic backups of a node. All exported fields are required.
type Schedule struct {
	Dir   string
	Every time.Duration // interval between backups; at least one second
	Keep  int           // number of backups to keep; at least one

	Node      string
	ClusterID func() string // returns "" while the node belongs to no cluster
	Open      func(context.Context) (io.ReadCloser, error)
	// DiskReserve bytes are kept free if Dir is on the same disk as DataDir, so that a backup never blocks sends.
	DataDir     string
	DiskReserve int64
	Now         func() time.Time
	Logger      *slog.Logger

	mu     sync.Mutex
	status Status
}

// Status describes the latest results of a Schedule.
type Status struct {
	Every    time.Duration
	File     string        // path of the last successful backup; empty if there is none
	Time     time.Time     // when that backup began
	Age      time.Duration // time since that backup began
	Failures uint64        // failed attempts since the process started
	Err      error         // error of the last attempt; nil if it succeeded
}

// Status returns the schedule's current status without any disk I/O.
func (s *Schedule) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status
	if status.Every = s.Every; status.File != "" {
		status.Age = s.Now().Sub(status.Time)
	}
	return status
}

// Run makes a backup whenever the newest backup in Dir is at least Every old, until ctx is done.
func (s *Schedule) Run(ctx context.Context) {
	for s.ClusterID() == "" {
		if !ctxtime.Sleep(ctx, lookEvery) {
			return
		}
	}
	f := newDir(s.Dir, s.ClusterID(), s.Node)
	if made, _, _ := f.list(s.Now()); len(made) > 0 { // on an error, the first backup attempt reports it
		s.succeeded(f, made[len(made)-1])
	}
	for pause := time.Duration(0); ctxtime.Sleep(ctx, pause); {
		pause = lookEvery
		if last := s.Status(); last.File != "" && last.Age.Abs() < s.Every {
			continue
		}
		if err := s.attempt(ctx, f); err != nil && ctx.Err() == nil {
			s.failed(err)
			pause = min(retryAfter, s.Every)
		}
	}
}

// attempt makes one backup, and removes old backups only after it has succeeded.
func (s *Schedule) attempt(ctx context.Context, f directory) error {
	began := s.Now()
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return err
	}
	_ = f.prune(began, math.MaxInt) // free the space of unfinished backups; the prune below reports errors
	h, err := s.save(ctx, f.path(began))
	if err != nil {
		return err
	}
	s.succeeded(f, began.Truncate(time.Second))
	s.Logger.Info("backup saved", "file", f.path(began), "index", h.Index, "bytes", h.Bytes, "duration", s.Now().Sub(began))
	if err := f.prune(began, s.Keep); err != nil {
		s.Logger.Warn("cannot remove old backups", "err", err)
	}
	return nil
}

func (s *Schedule) save(ctx context.Context, path string) (Header, error) {
	file, err := Create(path)
	if err != nil {
		return Header{}, err
	}
	defer file.Close()
	stream, err := s.Open(ctx)
	if err != nil {
		return Header{}, err
	}
	defer stream.Close() //nolint:errcheck // read-only
	r, err := NewReader(stream)
	if err != nil {
		return Header{}, err
	}
	r.Progress = func(int64) error { return ctx.Err() }
	damaged, err := file.Save(r, s.reserve())
	if damaged > 0 {
		s.Logger.Error("backup contains damaged bodies; check it with holdfast snapshot verify to see whether messages are affected", "file", path, "bodies", damaged)
	}
	return r.Header, err
}

func (s *Schedule) reserve() int64 {
	var backups, data unix.Stat_t
	if unix.Stat(s.Dir, &backups) == nil && unix.Stat(s.DataDir, &data) == nil && backups.Dev != data.Dev {
		return 0
	}
	return s.DiskReserve
}

func (s *Schedule) succeeded(f directory, t time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status.File, s.status.Time, s.status.Err = f.path(t), t, nil
}

func (s *Schedule) failed(err error) {
	s.Logger.Error("backup failed", "dir", s.Dir, "err", err)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status.Failures++
	s.status.Err = err
}
