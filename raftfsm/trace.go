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

// Trace is the life of one message, or of all copies that a publish has in queues, as far as
// log and state still tell it.
type Trace struct {
	MessageID sqs.MessageID
	Steps     []Step // in the order of the log
	// First and Last are the entries that were read. Before Exact, which
	// follows a snapshot, only the send can be seen: the log has no results, and
	// they are worked out again from the snapshot on.
	First, Exact, Last uint64
	Found              bool         // the message is in the state
	Queue              sqs.QueueKey // where it is, if Found
	Message            sqs.Peeked

	Publish bool         // MessageID is that of a publish: Copies stands for Found
	Copies  []TracedCopy // those that are in the state
}

// TracedCopy is a copy of a publish, and where it is.
type TracedCopy struct {
	Queue   sqs.QueueKey
	Message sqs.Peeked
}

// TraceSources is where a trace comes from.
type TraceSources struct {
	// View shows the state as it is, with its contents.
	View func(func(View))
	// Replay returns a machine of its own in the state of the newest snapshot, if a
	// log that begins with first goes on from it; an empty one if there is none, or
	// if the log begins with entry 1.
	Replay func(first uint64) (*Machine, error)
	// Scan reads the log from an entry to another, both included; 0 stands for
	// the first or the last. An entry is valid during the call of visit.
	Scan func(from, to uint64, visit func(*raft.Log) error) error
	Last uint64 // the last entry that may be read
}

// NewShadow is Registry.NewShadow for SQS, SNS and IAM.
func NewShadow() *Machine { return builtin.NewShadow() }

// NewShadow returns a Machine that keeps no contents: a copy of a state to look
// into, and no replica.
func (r *Registry) NewShadow() *Machine { return r.NewMachine(shadowBodies{}, nil) }

// TraceMessage follows a message through the log and the state. It costs a
// second copy of the state's index, and one or two readings of the log. When
// the log does not have the send, it reads the contents of all messages, one page
// after the other. It ends early when ctx is done.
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

type tracer struct {
	ctx     context.Context
	sources TraceSources
	trace   Trace

	send    *Step // the send or the publish, if it lies before Trace.Exact
	subject subject
	whole   bool    // the subject was known from its first step on
	places  []place // where it is at the entry that is replayed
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
		t.trace.Exact = t.trace.Last + 1 // there is nothing to go on from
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

// replayFromStart is for a message that a first replay cannot follow from its beginning: it is
// older than the state of the machine, or its id shows only after its first steps.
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

// replay applies the log to the machine and takes down the steps of the
// message, as soon as its body is known.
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
			kept.Data = append([]byte(nil), entry.Data...) // the scan uses its buffer again
			machine.Apply(&kept)
		}
		return nil
	})
}

// findNow looks which of the messages are still where the log has left them.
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

// shadowBodies keeps nothing.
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
