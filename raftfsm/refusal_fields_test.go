package raftfsm

import (
	"reflect"
	"testing"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Errors in format 1 are decoded without their message text, and encoded with an empty one.
func TestRefusalsOfFormat1(t *testing.T) {
	for _, c := range []struct {
		head       string
		full, read error
	}{
		{"\xff\x09OverLimit", sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyInFlight, 1), &sqs.Error{Code: sqs.OverLimit}},
		{"\xfc\x08NotFound", sns.NoSuchTopic().InAttributes(), &sns.Error{Code: sns.NotFound}},
		{"\xfe\x01n\x01v", refuseSetting("n", "v", otherCluster, "c"), &SettingError{Name: "n", Value: "v"}},
	} {
		var got Outcome
		in := fields.Walk{Data: []byte(c.head + "\x03No."), Reading: true, Version: 1}
		builtin.outcomeFields(&in, &got)
		if err := in.End(); err != nil || !reflect.DeepEqual(got.Err, c.read) {
			t.Errorf("read %#v, %v, want %#v", got.Err, err, c.read)
		}
		out := fields.Walk{Version: 1}
		builtin.outcomeFields(&out, &Outcome{Err: c.full})
		if want := c.head + "\x00"; string(out.Data) != want {
			t.Errorf("wrote %q, want %q", out.Data, want)
		}
	}
}
