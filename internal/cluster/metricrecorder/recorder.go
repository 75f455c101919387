// Package metricrecorder fills a node's metric store. At the end of each minute of cluster time it
// reads the sources that the services supply, so requests pay nothing for their metrics.
//
// Every node records by itself, from its replica of the state. It reads only after a linearizable
// barrier, because a node still reports itself ready for some seconds after it was cut off, and an
// old state would look like an idle one. A minute that a node could not read is unknown on that node.
package metricrecorder

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// retryInterval is how often the recorder checks whether its node has become ready.
	retryInterval = 250 * time.Millisecond
	// readTimeout bounds the read of one source, and the call to the other members.
	readTimeout = time.Second
	// maxDelay is how long after a minute's end a sample still counts as on time. An election takes less.
	maxDelay = 10 * time.Second
)

// Config configures a Recorder.
type Config struct {
	// Store must have been created with Schemas(Parts).
	Store *metricstore.Store
	Parts []Part
	Node  Node
	// Ready reports whether the node serves requests.
	Ready func() bool
	// Sync waits until the node has applied all that was committed before the call.
	Sync func(context.Context) error
	// Members is nil for a node that has no peer port.
	Members Members
	// Elapsed is a monotonic clock.
	Elapsed func() time.Duration
	Logger  *slog.Logger
}

// Recorder samples one node's metrics every minute. It is safe for concurrent use.
type Recorder struct {
	config  Config
	sources []Source
	readers sync.Map // schema name → Reader
	local   localCounts

	// The following two fields are used only by Run.
	previous checkpoint
	resumed  bool // the last sample was the first after an outage or restart

	mu       sync.Mutex
	last     metricstore.Minute // newest minute that this process has recorded; 0 before the first
	advanced chan struct{}      // closed when last changes
}

// New returns a Recorder that does nothing until Run is called.
func New(c Config) *Recorder {
	r := &Recorder{config: c, advanced: make(chan struct{})}
	r.local.startedAt = c.Elapsed()
	for _, p := range c.Parts {
		r.sources = append(r.sources, p.Sources...)
	}
	for _, s := range r.sources {
		if s.Read != nil {
			r.SetReader(s.Schema.Name, s.Read)
		}
	}
	return r
}

// SetReader sets the Reader of a source whose data comes from a component that starts after the node.
func (r *Recorder) SetReader(schema string, read Reader) { r.readers.Store(schema, read) }

// AwaitMinute waits until this process has recorded a minute later than after, and returns the newest recorded minute.
// It returns false if ctx is done first.
func (r *Recorder) AwaitMinute(ctx context.Context, after metricstore.Minute) (metricstore.Minute, bool) {
	for {
		last, advanced := r.progress()
		if last > after {
			return last, true
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return 0, false
		}
	}
}

func (r *Recorder) progress() (metricstore.Minute, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last, r.advanced
}

func (r *Recorder) advance(m metricstore.Minute) {
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.advanced)
	r.last, r.advanced = m, make(chan struct{})
}

// Run records a sample every minute until ctx is done. It returns at once if Config.Parts is empty.
func (r *Recorder) Run(ctx context.Context) {
	for len(r.config.Parts) > 0 && ctxtime.Sleep(ctx, r.step(ctx)) {
	}
	if last, _ := r.progress(); last != 0 {
		r.config.Store.Save() // persist the current minute's custom metrics: their log entries may be compacted
	}
}

// step records the most recently ended minute if it can, and returns how long to wait before the next step.
func (r *Recorder) step(ctx context.Context) time.Duration {
	c := &r.config
	if !c.Ready() { // a node that is not ready may not know cluster time or the minute length
		return retryInterval
	}
	m := r.lastEnded()
	if last, _ := r.progress(); m <= last {
		return min(-r.sinceEnd(last+1), r.length())
	}
	if c.Sync(ctx) != nil {
		return retryInterval
	}
	if m != r.lastEnded() { // another minute ended during Sync, so Sync must be repeated
		return 0
	}
	if sample := r.read(ctx, m); ctx.Err() == nil {
		c.Store.Add(sample)
		r.advance(m)
		c.Store.Save()
	}
	return 0
}

func (r *Recorder) length() time.Duration { return r.config.Node.Machine.Settings().Minute }

func (r *Recorder) lastEnded() metricstore.Minute {
	return metricstore.MinuteOf(r.config.Node.Now(), r.length()) - 1
}

func (r *Recorder) sinceEnd(m metricstore.Minute) time.Duration {
	return r.config.Node.Now().Sub((m + 1).Start(r.length()))
}

// read samples all sources for minute m, which has ended.
func (r *Recorder) read(ctx context.Context, m metricstore.Minute) metricstore.Sample {
	c := &r.config
	sample := metricstore.Sample{
		Minute: m, Index: c.Node.Machine.AppliedIndex(), First: metricstore.MinuteOf(c.Node.Machine.BootstrapTime(), r.length()),
	}
	last, _ := r.progress()

	var counts memberCounts
	var gathering sync.WaitGroup
	now := r.checkpoint()
	if last != 0 {
		gathering.Go(func() { counts = r.gather(ctx, m, r.previous, now) })
	}
	pins := r.pins()
	c.Store.Pin(pins)
	readings := map[*Source][]metricstore.Reading{}
	for i := range r.sources {
		if list, ok := r.readSource(ctx, &r.sources[i], pins); ok {
			readings[&r.sources[i]] = list
		}
	}
	sample.At = c.Node.Now()
	sample.Late, sample.Interrupted = last == 0 || r.sinceEnd(m) > maxDelay, r.resumed || m != last+1
	gathering.Wait()
	if sample.Late || sample.Interrupted {
		counts = memberCounts{} // discard the counts: they do not cover exactly this minute
	}
	isNewCluster := sample.At.Sub(c.Node.Machine.BootstrapTime()) <= maxDelay
	r.previous, r.resumed = now, sample.Late && !isNewCluster

	for i := range r.sources {
		s := &r.sources[i]
		list, ok := readings[s]
		if !ok {
			continue
		}
		batch := metricstore.Batch{Schema: s.Schema, Readings: slices.Values(list)}
		if !counts.addTo(s, list) {
			batch.Unknown = s.localColumns()
		}
		sample.Batches = append(sample.Batches, batch)
	}
	return sample
}

func (r *Recorder) pins() (pins []metricstore.Metric) {
	for _, p := range r.config.Parts {
		if p.Pins != nil {
			pins = append(pins, p.Pins(r.config.Node)...)
		}
	}
	return pins
}

func (r *Recorder) readSource(ctx context.Context, s *Source, pins []metricstore.Metric) ([]metricstore.Reading, bool) {
	read, ok := r.readers.Load(s.Schema.Name)
	if !ok || !s.isWanted(pins) {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	readings, err := read.(Reader)(ctx, r.config.Node)
	if err != nil {
		r.config.Logger.Debug("metrics were not recorded", "source", s.Schema.Name, "err", err)
	}
	return readings, err == nil
}
