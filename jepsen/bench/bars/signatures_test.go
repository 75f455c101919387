package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"holdfast.internal/jepsen/bench/turn"
)

func TestOnlyAnOlderBinaryWithoutTheSettingKeepsSigning(t *testing.T) {
	const with, without = `{"sns-queue-signatures":"on"}`, `{"region":"us-east-1"}`
	for _, test := range []struct {
		column, settings  string
		status            int // of the request that changes the setting
		off, signs, fails bool
	}{
		{column: "build", settings: with, status: 200, off: true},
		{column: "build", settings: without, status: 400, fails: true},
		{column: "control", settings: without, status: 400, fails: true},
		{column: olderColumn, settings: with, status: 200, off: true},
		{column: olderColumn, settings: with, status: 503, fails: true},
		{column: olderColumn, settings: "not JSON", status: 200, fails: true},
		{column: olderColumn, settings: without, status: 400, signs: true},
	} {
		var off atomic.Bool
		mux := http.NewServeMux()
		mux.HandleFunc("GET /settings", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, test.settings) })
		mux.HandleFunc("PUT /settings/sns-queue-signatures", func(w http.ResponseWriter, r *http.Request) {
			value, _ := io.ReadAll(r.Body)
			off.Store(string(value) == "off" && test.status == http.StatusOK)
			w.WriteHeader(test.status)
		})
		admin := httptest.NewServer(mux)
		var r rig
		err := r.turnSignaturesOff(t.Context(), &column{name: test.column}, deployment{Holdfast: turn.Holdfast{Admins: []string{admin.URL}}})
		admin.Close()
		if signs := strings.Contains(r.conditions(), "ran with signatures"); off.Load() != test.off || signs != test.signs || (err != nil) != test.fails {
			t.Errorf("%+v: got off %t, note %t, error %v", test, off.Load(), signs, err)
		}
	}
}
