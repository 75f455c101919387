package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/hashicorp/raft"

	"holdfast.internal/sqs"
)

// Trace is the history of one message, or of all queued copies of a publish, as far as it can be reconstructed from the
// log and the state.
type Trace struct {
	MessageID sqs.MessageID
	Steps     []Step // in log order
	// First and Last delimit the log entries that were read. Exact is the first entry after the snapshot. The log holds
	// no results, so they are recomputed by replaying from the snapshot, and before Exact only the send is visible.
	First, Exact, Last uint64
	Found              bool         // the message still exists
	Queue              sqs.QueueKey // the queue that holds the message, if Found
	Message            sqs.Peeked

	Publish bool         // MessageID identifies a publish, so Copies is used instead of Found
	Copies  []TracedCopy // the copies that still exist
}

// TracedCopy is a copy of a publish, with the queue that holds it.
type TracedCopy struct {
	Queue   sqs.QueueKey
	Message sqs.Peeked
}

// TraceSources gives a trace access to the state, the newest snapshot and the log.
type TraceSources struct {
	// View calls its argument with the current state, including message bodies.
	View func(func(View))
	// Replay returns a separate machine restored from the newest snapshot, given the index of the first log entry. The
	// machine is empty if there is no snapshot, if a gap separates the snapshot from the log, or if first is 1.
	Replay func(first uint64) (*Machine, error)
	// Scan calls visit for the log entries in [from, to], where 0 means the start or the end of the log. An entry is
	// valid only until visit returns.
	Scan func(from, to uint64, visit func(*raft.Log) error) error
	Last uint64 // index of the last entry that may be read
}

// NewShadow calls Registry.NewShadow on the built-in services: SQS, SNS and IAM.
func NewShadow() *Machine { return builtin.NewShadow() }

// NewShadow returns a Machine that stores no message bodies. It is for inspecting a copy of a state, and cannot serve
// as a replica.
func (r *Registry) NewShadow() *Machine { return r.NewMachine(shadowBodies{}, nil) }

// TraceMessage follows a message through the log and the state. It builds a second copy of the state, without bodies,
// and reads the log once or twice. If the send is no longer in the log, it also reads the bodies of all messages, page
// by page. It returns early when ctx is done.
func TraceMessage(ctx context.Context, id sqs.MessageID, sources TraceSources) (Trace, error) {
	t := &tracer{ctx: ctx, sources: sources, trace: Trace{MessageID: id, Last: sources.Last}}
	if err := t.run(); err != nil {
		return t.trace, fmt.Errorf("trace message: %w", err)
	}
	t.findNow()
	t.trace.Publish = t.subject.publish
	return t.trace, nil
}

var (
	errSeen = errors.New("seen enough")
	errGap  = errors.New("log entries were compacted during the trace")
)

// tracer holds the working state of one TraceMessage call.
type tracer struct {
	ctx     context.Context
	sources TraceSources
	trace   Trace

	send    *Step // the send or publish, if it precedes Trace.Exact
	subject subject
	whole   bool    // the replay has followed the subject from its first step
	places  []place // locations of the subject as of the entry being replayed
}

func (t *tracer) run() error {
	err := t.sources.Scan(0, t.trace.Last, func(entry *raft.Log) error {
		t.trace.First = entry.Index
		return errSeen
	})
	if err != nil && !errors.Is(err, errSeen) {
		return err
	}
	machine, err := t.sources.Replay(t.trace.First)
	if err != nil {
		return err
	}
	t.trace.Exact = max(machine.AppliedIndex()+1, t.trace.First)
	if machine.AppliedIndex() == 0 && t.trace.First > 1 {
		t.trace.Exact = t.trace.Last + 1 // there is no snapshot to replay from
	}
	if t.send, err = t.findSend(machine.services); err != nil {
		return err
	}
	if t.send == nil {
		if err := t.replay(machine); err != nil || t.whole {
			return err
		}
		if machine, err = t.sources.Replay(t.trace.First); err != nil {
			return err
		}
		t.trace.Exact = max(t.trace.Exact, machine.AppliedIndex()+1) // there may be a newer snapshot by now
	}
	return t.replayFromStart(machine)
}

// replayFromStart identifies the message first, and then replays the log. It handles messages that a single replay
// cannot follow from the start: those older than the snapshot, and those whose ID appears only after their first steps.
func (t *tracer) replayFromStart(machine *Machine) error {
	if err := t.identify(machine); err != nil {
		return err
	}
	if t.subject.body == 0 && t.send == nil {
		return nil
	}
	t.trace.Steps, t.places = nil, nil
	if t.send != nil {
		t.trace.Steps = []Step{*t.send}
	}
	if t.trace.Exact > t.trace.Last {
		return t.locate(t.sources.View)
	}
	if err := t.locate(machine.View); err != nil {
		return err
	}
	return t.replay(machine)
}

// replay applies the log to machine, and records the message's steps from the point where its body number is known.
func (t *tracer) replay(machine *Machine) error {
	if t.trace.Exact > t.trace.Last {
		return nil
	}
	machine.Watch(t.step)
	next := t.trace.Exact
	return t.sources.Scan(next, t.trace.Last, func(entry *raft.Log) error {
		if err := t.ctx.Err(); err != nil {
			return err
		}
		if entry.Index != next {
			return fmt.Errorf("entry %d follows %d: %w", entry.Index, next-1, errGap)
		}
		next++
		if entry.Type == raft.LogCommand {
			kept := *entry
			kept.Data = append([]byte(nil), entry.Data...) // Scan reuses its buffer
			machine.Apply(&kept)
		}
		return nil
	})
}

// findNow adds to the trace those messages that are still where the replay last saw them.
func (t *tracer) findNow() {
	for _, p := range t.places {
		var page sqs.PeekResult
		t.sources.View(func(v View) { page, _ = v.Queues().Peek(p.queue, v.Now(), sqs.AnyState, p.sequence-1, 1) })
		switch {
		case len(page.Messages) == 0 || page.Messages[0].Body != p.body || page.Messages[0].Copy != p.copy:
		case t.subject.publish:
			t.trace.Copies = append(t.trace.Copies, TracedCopy{Queue: p.queue, Message: page.Messages[0]})
		default:
			t.trace.Found, t.trace.Queue, t.trace.Message = true, p.queue, page.Messages[0]
		}
	}
}

// shadowBodies is a Bodies implementation that stores nothing.
type shadowBodies struct{}

var errNoBodies = errors.New("a shadow state has no message bodies")

func (shadowBodies) Append(uint64, []byte) {}

func (shadowBodies) Pin(uint64) (func() ([]byte, error), bool) { return nil, false }

func (shadowBodies) CloseChunk() {}

func (shadowBodies) WriteLive(io.Writer, iter.Seq2[uint64, uint64]) error { return errNoBodies }

func (shadowBodies) OpenGeneration(io.Reader, uint64) (commit func(), err error) {
	return func() {}, nil
}

func (shadowBodies) Pending() int64 { return 0 }
