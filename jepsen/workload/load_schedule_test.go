package workload

import (
	"math/rand/v2"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/jepsen/history"
)

// acceptingTransport responds to every request with success.
type acceptingTransport struct{}

func (acceptingTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// stallingWriter stalls a client whenever it writes to the history.
type stallingWriter time.Duration

func (w stallingWriter) Write(line []byte) (int, error) {
	time.Sleep(time.Duration(w))
	return len(line), nil
}

// The checker expects a first occurrence from every schedule created with outcome OK. However, the broker skips the
// first occurrence of a recurring schedule whose StartDate has already passed.
func TestStalledClientExpectsNoOccurrenceBeforeCreation(t *testing.T) {
	for stall, wantRecurring := range map[time.Duration]history.Outcome{time.Second: history.OK, recurringLead: history.Info} {
		synctest.Test(t, func(t *testing.T) {
			recorder := history.NewRecorder(stallingWriter(stall))
			load := newScheduleLoad(&Env{Recorder: recorder, Prefix: "run"}).(*scheduleLoad)
			a := &actor{random: rand.New(rand.NewPCG(1, 2)), client: &Client{
				Endpoint: "http://127.0.0.1", Recorder: recorder, HTTP: &http.Client{Transport: acceptingTransport{}},
			}}
			for range 4 { // one-time and recurring schedules alternate
				load.create(t.Context(), a)
			}
			for i, o := range recorder.Operations() {
				recurring, want := i%2 == 1, history.OK
				if recurring {
					want = wantRecurring
				}
				if o.Outcome != want || recurring != (o.Wait > 0) {
					t.Errorf("after a stall of %v, schedule %d with the interval %v has the outcome %v, want %v", stall, i, o.Wait, o.Outcome, want)
				}
			}
		})
	}
}
