package main

import (
	"context"
	"encoding/binary"
	"encoding/xml"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// runFanout measures, in virtual time, a broker that puts message 41 into the given queues and every other message into
// all three. Each queue's consumer acknowledges 100 messages per second.
func runFanout(t *testing.T, queuesOf41 ...int) (r turn.Result, sent int, err error) {
	const d = 10 * time.Second
	synctest.Test(t, func(t *testing.T) {
		var p bench.Pipeline
		var queues [fanoutQueues]chan []byte
		for i := range queues {
			queues[i] = make(chan []byte, 100*maxBacklog)
			acknowledge := func([][]byte) error { time.Sleep(100 * time.Millisecond); return nil }
			p.Consumers = append(p.Consumers, pushConsumer(queues[i], func(body []byte) []byte { return body }, acknowledge))
		}
		p.Producers = append(p.Producers, pushProducer(func(_ context.Context, bodies [][]byte) error {
			time.Sleep(time.Millisecond)
			for _, body := range bodies {
				targets := []int{0, 1, 2}
				if sent++; binary.BigEndian.Uint64(body) == 41 {
					targets = queuesOf41
				}
				for _, i := range targets {
					queues[i] <- slices.Clone(body)
				}
			}
			return nil
		}))
		r, err = (&pipelineTurn{duration: d, copies: fanoutQueues}).run(t.Context(), p, func(ctx context.Context) (turn.Usage, error) {
			ctxtime.Sleep(ctx, d)
			return turn.Usage{Elapsed: d}, nil
		})
	})
	return r, sent, err
}

func TestFanoutCountsCopiesAndLimitsTheBacklog(t *testing.T) {
	if r, sent, err := runFanout(t, 0, 1, 2); err != nil || r.Rate() != 300 || sent != maxBacklog+2000 {
		t.Errorf("got %v copies/s, %d messages sent, error %v; want 300 and %d", r.Rate(), sent, err, maxBacklog+2000)
	}
}

func TestLostOrDuplicatedCopyFailsTheTurn(t *testing.T) {
	for want, queues := range map[string][]int{"lost: 1 of": {0, 1}, "message 41 was delivered twice": {0, 1, 1}} {
		_, _, err := runFanout(t, queues...)
		contains(t, fmt.Sprint(err), want)
	}
}

func TestFanoutHasTwoRowsOfHoldfastAndSkipsOtherBrokers(t *testing.T) {
	entrants := []entrant{{holdfast, holdfastServer{}, &site{pids: []int{1}}}, {peers[0], rabbitServer{}, &site{pids: []int{2}}}}
	for _, b := range peers[1:] {
		entrants = append(entrants, entrant{b, sqsServer{}, &site{}})
	}
	if got := participants(sendWork, entrants...); len(got) != len(entrants) {
		t.Errorf("send: got %d rows, want %d", len(got), len(entrants))
	}
	var got []string
	for _, e := range participants(fanoutWork, entrants...) {
		h, _ := e.server.(holdfastServer)
		_, fansOut := e.server.(fanoutServer)
		got = append(got, fmt.Sprint(e.id, " ", fansOut, h.raw, idlePIDs(entrants, e)))
	}
	if want := []string{"holdfast true false [2]", "holdfast-raw true true [2]", "rabbitmq true false [1]"}; !slices.Equal(got, want) {
		t.Errorf("fanout: got %q, want %q", got, want)
	}
}

func TestTableAndPictureOfFanoutAlone(t *testing.T) {
	c := &comparison{options: options{sizes: []int{1, 3}}}
	c.add(3, fanoutWork, holdfast, second(0, 1000, 0.9, 0))
	c.add(3, fanoutWork, holdfastRaw, second(0, 8000, 0.9, 0))
	c.add(3, fanoutWork, peers[0], second(0, 2000, 0.9, 0))
	contains(t, c.table(), "| RabbitMQ | 2000 | 2000 to 2000 (1) | 0.50 |", "Holdfast, raw delivery ÷ RabbitMQ: 4.00.")
	must(t, xml.Unmarshal([]byte(c.picture()), new(struct{})))
	contains(t, c.picture(), ">Holdfast, raw delivery<", `width="190" height="15" fill="#0969da"`, `width="23" height="15" fill="#0969da"`)
}
