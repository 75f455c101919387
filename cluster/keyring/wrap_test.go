package keyring

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"holdfast.internal/internal/lib/encryption"
)

func TestAnyMasterKeyUnwrapsTheDataKey(t *testing.T) {
	key := encryption.NewKey()
	wrapped := ringOf(t, newKey, oldKey).Wrap(key)
	for _, line := range []string{newKey, oldKey} {
		if got, err := ringOf(t, line).Unwrap(wrapped...); err != nil || !bytes.Equal(got.Bytes(), key.Bytes()) {
			t.Errorf("got another key, or %v", err)
		}
	}
	for _, w := range wrapped {
		if bytes.Contains(w.Data, key.Bytes()) {
			t.Errorf("the copy for %s is not encrypted", w.MasterKey)
		}
	}
}

func TestUnwrapNamesTheMissingKeys(t *testing.T) {
	key := encryption.NewKey()
	for _, tt := range []struct {
		wrapper, reader *Ring
		want            string
	}{
		{ringOf(t, oldKey), ringOf(t, newKey), "needs master key " + oldName + ", but --master-key-file provides " + newName},
		{ringOf(t, newKey, oldKey), nil, "needs master key " + newName + " or " + oldName + ", but --master-key-file provides none"},
	} {
		if _, err := tt.reader.Unwrap(tt.wrapper.Wrap(key)...); !errors.Is(err, ErrKeyMissing) || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("got %v, want %q", err, tt.want)
		}
	}
}

func TestUnwrapSkipsCorruptCopies(t *testing.T) {
	both := ringOf(t, newKey, oldKey)
	wrapped := both.Wrap(encryption.NewKey())
	wrapped[0].Data[20]++
	if _, err := both.Unwrap(wrapped...); err != nil {
		t.Errorf("with the key of the intact copy: got %v", err)
	}
	if _, err := ringOf(t, newKey).Unwrap(wrapped...); !errors.Is(err, ErrKeyMissing) || !strings.Contains(err.Error(), "needs master key "+oldName) {
		t.Errorf("without it: got %v, want its fingerprint", err)
	}
	if _, err := both.Unwrap(wrapped[0]); !errors.Is(err, ErrKeyCorrupt) {
		t.Errorf("without an intact copy: got %v, want %v", err, ErrKeyCorrupt)
	}
}
