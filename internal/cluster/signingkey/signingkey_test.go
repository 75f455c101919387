package signingkey

import (
	"bytes"
	"testing"
)

func TestFirstSigningKeyIsRegeneratedWhenHostsChange(t *testing.T) {
	var first First
	keyFor := func(host string) []byte {
		key, err := first.get(0, []string{host})
		if err != nil {
			t.Fatal(err)
		}
		return key.Private
	}
	key := keyFor("a.example")
	if !bytes.Equal(keyFor("a.example"), key) {
		t.Error("got a new key for the same host, want the cached key")
	}
	if bytes.Equal(keyFor("b.example"), key) {
		t.Error("got the cached key for another host, want a new key")
	}
}
