package audit

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// disk is a writer that can be full, or hang until a channel is closed.
type disk struct {
	strings.Builder
	full atomic.Bool
	hang chan struct{}
}

func (d *disk) Write(p []byte) (int, error) {
	if d.hang != nil {
		<-d.hang
	}
	if d.full.Load() {
		return 0, syscall.ENOSPC
	}
	return d.Builder.Write(p)
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("got %.600s, want %s in it", text, part)
		}
	}
}

func TestLine(t *testing.T) {
	e := Event{
		Time: time.UnixMilli(1_700_000_000_123), Name: "Subscribe", UserAgent: "two\nlines" + strings.Repeat("x", 8000),
		ErrorMessage: "not smtp://u:hunter2@mail",
		Request:      map[string]any{"a": map[string]any{"b": []string{"https://u:@/ hunter2@host/p?code=hunter2"}}, "policy": `["https://a","b@c"]`},
	}
	line := string(e.appendLine(nil))
	wantParts(t, line, `{"eventVersion":"1.09","eventTime":"2023-11-14T22:13:20Z"`, `https://****@host/p`, `https://a\",\"b@c`, `"eventCategory":"Management"`)
	if strings.Contains(line, "hunter2") || strings.Count(line, "\n") != 1 || len(line) > 2000 {
		t.Errorf("got %s, want one short line without the password", line)
	}
	e.Request[strings.Repeat("k", maxLine)] = 1
	wantParts(t, string(e.appendLine(nil)), `"eventName":"Subscribe"`, `"requestParameters":{"omitted":true,"policy":`)
}

func TestDataEvents(t *testing.T) {
	for data, want := range map[bool]uint64{false: 2, true: 3} {
		l := New(&disk{}, Config{Data: data})
		for _, e := range []Event{{}, {Data: true}, {Data: true, ErrorCode: "AccessDenied"}} {
			l.Record(&e)
		}
		if err := l.Close(t.Context()); err != nil || l.Status().Written != want {
			t.Errorf("data %v: got %+v, %v, want %d written", data, l.Status(), err, want)
		}
	}
}

func TestOnlySuccessfulDataEventsWaitForABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(&disk{}, Config{Data: true})
		var recorded uint64
		record := func(e Event) { l.Record(&e); recorded++ }
		wantWaiting := func(when string, want uint64) {
			t.Helper()
			synctest.Wait()
			if got := recorded - l.Status().Written; got != want {
				t.Errorf("%s: got %d events waiting, want %d", when, got, want)
			}
		}
		for range 2 {
			record(Event{Data: true})
			time.Sleep(dataDelay - 1)
			record(Event{Data: true})
			wantWaiting("within the delay", 2)
			time.Sleep(time.Nanosecond)
			wantWaiting("after the delay of the first event", 0)
		}
		for _, urgent := range []Event{{Name: "DeleteQueue"}, {Name: "ListQueues", ReadOnly: true}, {Name: "SendMessage", Data: true, ErrorCode: "AccessDenied"}} {
			record(Event{Data: true})
			record(urgent)
			wantWaiting("after "+urgent.Name, 0)
		}
		for range dataBatch / maxValue {
			record(Event{Data: true, Request: map[string]any{"a": strings.Repeat("x", maxValue)}})
		}
		wantWaiting("with a full batch", 0)
		record(Event{Data: true})
		began := time.Now()
		if err := l.Close(t.Context()); err != nil || time.Since(began) > 0 {
			t.Errorf("close: got %v after %v, want no error and no delay", err, time.Since(began))
		}
		wantWaiting("after Close", 0)
	})
}

func TestEventsRecordedDuringAWriteAreKept(t *testing.T) {
	for _, large := range []int{0, keptBacklog / maxValue} {
		synctest.Test(t, func(t *testing.T) {
			d := disk{hang: make(chan struct{})}
			l := New(&d, Config{Data: true})
			l.Record(&Event{Name: "First"})
			synctest.Wait()
			for range large {
				l.Record(&Event{Request: map[string]any{"a": strings.Repeat("x", maxValue)}})
			}
			l.Record(&Event{Name: "Last", Data: true})
			close(d.hang)
			time.Sleep(dataDelay)
			synctest.Wait()
			lines := strings.Split(strings.TrimSuffix(d.String(), "\n"), "\n")
			if len(lines) != large+2 || cap(l.backlog) > keptBacklog {
				t.Errorf("got %d lines and a buffer of %d bytes, want %d and at most %d", len(lines), cap(l.backlog), large+2, keptBacklog)
			}
			wantParts(t, lines[0], `"First"`)
			wantParts(t, lines[len(lines)-1], `"Last"`)
			l.Close(t.Context())
		})
	}
}

func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d disk
		l := New(&d, Config{})
		refuse := func(who IdentityType, address string, times int) {
			for range times {
				l.Record(&Event{Name: "Try", Identity: Identity{Type: who}, Address: address, ErrorCode: "AccessDenied"})
			}
		}
		refuse(Unknown, "a", 25)
		refuse(IAMUser, "a", 25)
		for i := range maxStrangers {
			refuse(Unknown, fmt.Sprint(i), 1)
		}
		time.Sleep(time.Second)
		refuse(Unknown, "a", 1)
		l.Close(t.Context())
		if got, want := strings.Count(d.String(), `"Try"`), 10+25+maxStrangers-1+1; got != want {
			t.Errorf("got %d events, want %d", got, want)
		}
		wantParts(t, d.String(), `{"lost":0,"suppressed":16}`)
	})
}

func TestFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d disk
		d.full.Store(true)
		l := New(&d, Config{Data: true})
		large := map[string]any{"a": strings.Repeat("x", maxValue)}
		const sent = maxBacklog / maxValue
		for range sent {
			l.Record(&Event{Name: "SendMessage", Data: true, Request: large})
		}
		l.Record(&Event{Name: "DeleteQueue", Request: large})
		synctest.Wait()
		wantParts(t, l.Status().Error, "no space left")
		d.full.Store(false)
		time.Sleep(2 * retryEvery)
		s := l.Status()
		if s.Error != "" || s.Lost == 0 || s.Written+s.Lost != sent+2 {
			t.Errorf("with room again: got %+v, want %d written or lost", s, sent+2)
		}
		l.Close(t.Context())
		wantParts(t, d.String(), "DeleteQueue", fmt.Sprintf(`{"lost":%d,`, s.Lost))
	})
}

func TestHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := disk{hang: make(chan struct{})}
		defer close(d.hang)
		l := New(&d, Config{})
		l.Record(&Event{})
		time.Sleep(time.Minute)
		l.Record(&Event{})
		wantParts(t, l.Status().Error, "has not returned for 1m0s")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := l.Close(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("close: got %v, want it to give up", err)
		}
	})
}
