package raftfsm

import (
	"errors"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/binding"
)

func TestABindingChangeAffectsOnlyItsEntry(t *testing.T) {
	m := newTestMachine(t)
	m.must(SetSetting{Name: "lambda", Value: "pay=http://u:secret@a,,payout=http://b"})
	for _, tt := range []struct {
		change  binding.Change
		failure SettingReason
		want    string // the setting without its first entry
	}{
		{binding.Change{Operation: binding.Add, Name: "ship", URL: "http://c"}, "", "payout=http://b,ship=http://c"},
		{binding.Change{Operation: binding.Add, Name: "ship", URL: "http://c"}, "", "payout=http://b,ship=http://c"},
		{binding.Change{Operation: binding.Add, Name: "ship", URL: "http://d"}, binding.Exists, "payout=http://b,ship=http://c"},
		{binding.Change{Operation: binding.Replace, Name: "pa", URL: "http://d"}, binding.Missing, "payout=http://b,ship=http://c"},
		{binding.Change{Operation: binding.Replace, Name: "payout", URL: "http://d"}, "", "payout=http://d,ship=http://c"},
		{binding.Change{Operation: binding.Set, Name: "ship", URL: "http://e"}, "", "payout=http://d,ship=http://e"},
		{binding.Change{Operation: binding.Set, Name: "big", URL: strings.Repeat("x", MaxSettingSize)}, badText, "payout=http://d,ship=http://e"},
		{binding.Change{Operation: binding.Remove, Name: "payout=http"}, "", "payout=http://d,ship=http://e"},
		{binding.Change{Operation: binding.Remove, Name: "payout"}, "", "ship=http://e"},
	} {
		var failure SettingReason
		if err, ok := errors.AsType[*SettingError](m.do(tt.change).Err); ok {
			if failure = err.Reason; strings.Contains(err.Value, "http") {
				t.Errorf("the error quotes a URL: %.80s", err.Value)
			}
		}
		if got := m.Settings().Delivery.Functions; failure != tt.failure || got != "pay=http://u:secret@a,"+tt.want {
			t.Errorf("%.40v: got %q and %.80s, want %q and %s", tt.change, failure, got, tt.failure, tt.want)
		}
	}
}
