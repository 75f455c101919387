package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// damage handles message bodies that are damaged on this node's disk. It fetches them from other members by body
// number, which identifies the same bytes on every member. If no member has an intact copy, a log entry marks the
// message as lost and it is never delivered again. While any member does not respond, the message stays, and is
// received again after its visibility timeout.
type damage struct {
	bodies raftfsm.Bodies
	repair func(number uint64, body []byte) (kept bool, err error) // nil if the stores are in memory
	next   func() uint64                                           // returns the next unassigned body number
	others func() []peer.Target
	call   func(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error)
	do     func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	log    *slog.Logger
}

// bodyTimeout is the timeout for fetching a body from other members.
const bodyTimeout = 2 * time.Second

// A body request is bodyFormat and the body number. The response is a bodyState, followed by the body if it is intact.
const bodyFormat = 1

// bodyState is the condition of one member's copy of a body.
type bodyState byte

const (
	bodyUnknown bodyState = iota // the member did not respond, or has not reached that point in the log
	bodyIntact
	bodyDamaged // the copy is damaged or missing
)

// shared returns the body store for the state machine, wrapped so that damaged bodies are fetched from other members.
func (d *damage) shared() raftfsm.Bodies {
	if len(d.others()) == 0 || d.repair == nil {
		return d.bodies
	}
	return sharedBodies{d.bodies, d}
}

// sharedBodies is a body store that falls back to other members when a body is damaged.
type sharedBodies struct {
	raftfsm.Bodies
	damage *damage
}

// Pin implements raftfsm.Bodies.
func (b sharedBodies) Pin(number uint64) (func() ([]byte, error), bool) {
	read, found := b.Bodies.Pin(number)
	if !found {
		return nil, false
	}
	return func() ([]byte, error) {
		body, err := read()
		if isDamage(err) {
			return b.damage.recover(number, err)
		}
		return body, err
	}, true
}

// isDamage reports whether reading a body failed because it or its segment is damaged or gone.
func isDamage(err error) bool {
	return errors.Is(err, wal.ErrDamagedBody) || errors.Is(err, wal.ErrCorrupt)
}

// recover fetches a body from another member and repairs the local copy. If no member has it, the error is
// wal.ErrDamagedBody, even for a missing file, so that only this message is withheld and others are still delivered.
func (d *damage) recover(number uint64, damaged error) ([]byte, error) {
	body, found := d.fetch(context.Background(), number)
	if !errors.Is(damaged, wal.ErrDamagedBody) {
		damaged = fmt.Errorf("%w: %w", wal.ErrDamagedBody, damaged)
	}
	if !found {
		return nil, damaged
	}
	kept, err := d.repair(number, body)
	d.log.Warn("fetched a copy of a damaged message body from another member", "number", number, "damage", damaged, "kept", kept, "err", err)
	if errors.Is(err, wal.ErrDamagedBody) { // the repair rejected the copy as not matching this body
		return nil, damaged
	}
	return body, nil
}

// fetch returns the first intact copy of a body that another member sends.
func (d *damage) fetch(ctx context.Context, number uint64) (body []byte, found bool) {
	d.ask(ctx, number, func(state bodyState, got []byte) bool {
		body, found = got, state == bodyIntact
		return !found
	})
	return body, found
}

// ask requests a body from all other members concurrently, and passes each response to each until that returns false.
func (d *damage) ask(ctx context.Context, number uint64, each func(bodyState, []byte) (more bool)) {
	ctx, cancel := context.WithTimeout(ctx, bodyTimeout)
	defer cancel()
	others := d.others()
	responses := make(chan []byte, len(others))
	request := binary.LittleEndian.AppendUint64([]byte{bodyFormat}, number)
	for _, to := range others {
		go func() {
			response, err := d.call(ctx, to, peer.MethodBody, request)
			if err != nil || len(response) == 0 {
				response = []byte{byte(bodyUnknown)}
			}
			responses <- response
		}()
	}
	for range others {
		if response := <-responses; !each(bodyState(response[0]), response[1:]) {
			return
		}
	}
}

// respond is the peer.Handler for body requests.
func (d *damage) respond(_ context.Context, _ string, request []byte) []byte {
	if len(request) != 9 || request[0] != bodyFormat {
		return []byte{byte(bodyUnknown)}
	}
	state, body := d.own(binary.LittleEndian.Uint64(request[1:]))
	return append([]byte{byte(state)}, body...)
}

// own returns the condition of this node's copy of a body, and the body if it is intact.
func (d *damage) own(number uint64) (bodyState, []byte) {
	next := d.next() // read before Pin, so that a body stored in between is not reported as missing
	read, found := d.bodies.Pin(number)
	if !found {
		if number < next {
			return bodyDamaged, nil
		}
		return bodyUnknown, nil
	}
	body, err := read()
	switch {
	case err == nil:
		return bodyIntact, body
	case errors.As(err, new(*fs.PathError)): // the I/O error may be transient, so the message must not be marked as lost
		return bodyUnknown, nil
	case errors.Is(err, wal.ErrDamagedBody):
		return bodyDamaged, nil
	}
	return bodyUnknown, nil
}

// withheld logs a message whose body is damaged, and marks it as lost if no member has an intact copy.
func (d *damage) withheld(ctx context.Context, queue sqs.QueueKey, m sqs.Received, damaged error) {
	log := d.log.With("account", queue.Account, "queue", queue.Name, "sequence", m.Receipt.Sequence, "damage", damaged)
	if !d.isLost(ctx, m.Body) {
		log.Error("message withheld: its body is damaged on this node, and a member that has not responded may have an intact copy")
		return
	}
	mark := sqs.MarkMessageDamaged{Queue: queue, Sequence: m.Receipt.Sequence, Body: m.Body}
	outcome, err := d.do(ctx, mark)
	if err := errors.Join(err, outcome.Err); err != nil {
		log.Error("message withheld: its body is damaged on every member", "err", fmt.Errorf("mark the message as lost: %w", err))
		return
	}
	log.Error("message lost: its body is damaged on every member", "index", outcome.Index)
}

// isLost reports whether every member, including this node, reports the body as damaged or missing.
func (d *damage) isLost(ctx context.Context, number uint64) bool {
	state, _ := d.own(number)
	lost := state == bodyDamaged
	if lost {
		d.ask(ctx, number, func(state bodyState, _ []byte) bool {
			lost = state == bodyDamaged
			return lost
		})
	}
	return lost
}
