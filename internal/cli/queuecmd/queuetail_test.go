package queuecmd

import (
	"bytes"
	"testing"

	"holdfast.internal/httpapi/admin"
)

func TestStepTextOfLosses(t *testing.T) {
	var out bytes.Buffer
	c := &queueTail{}
	if err := c.printStep(&out, &admin.Step{Event: "purged", Dropped: 3}); err != nil {
		t.Fatal(err)
	}
	want := "… 3 events skipped because this command could not keep up\n1970-01-01T00:00:00.000Z  purged         -  -\n"
	if got := out.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
