package encryption

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
)

func fixedKey() *Key { return must(ParseKey(bytes.Repeat([]byte{0xa7}, keySize))) }

// The ciphertext was generated with Python's cryptography package.
func TestStoredItemStillDecrypts(t *testing.T) {
	item := must(hex.DecodeString("000102030405060708090a0bd877eee45d45afd35c4af25f1d4bb7fd224ab9fa7f41e0af"))
	got, err := fixedKey().Items("log").Decrypt(nil, item, 3<<20+5, 7, 1)
	if string(got) != "order 17" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestItemDecryptsOnlyInItsOwnPlace(t *testing.T) {
	key := NewKey()
	log := key.Items("log")
	item := log.Encrypt(nil, []byte("order 17"), 5, 2)
	if len(item) != len("order 17")+Overhead {
		t.Errorf("size: got %d", len(item))
	}
	if got, err := must(ParseKey(key.Bytes())).Items("log").Decrypt(nil, item, 5, 2); string(got) != "order 17" || err != nil {
		t.Fatalf("got %q, %v", got, err)
	}
	rejected := func(what string, c *Items, item []byte, number uint64, context ...uint64) {
		if got, err := c.Decrypt(nil, item, number, context...); got != nil || !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: got %q, %v", what, got, err)
		}
	}
	rejected("another key", NewKey().Items("log"), item, 5, 2)
	rejected("another purpose", key.Items("body"), item, 5, 2)
	rejected("another number", log, item, 6, 2)
	rejected("another context", log, item, 5, 3)
	rejected("no context", log, item, 5)
	for i := range item {
		flipped := bytes.Clone(item)
		flipped[i] ^= 1
		rejected(fmt.Sprint("flipped byte ", i), log, flipped, 5, 2)
		rejected(fmt.Sprint("cut at byte ", i), log, item[:i], 5, 2)
	}
}

func TestRewrittenItemHasAnotherNonce(t *testing.T) {
	first := fixedKey().Items("log").Encrypt(nil, nil, 5)
	second := fixedKey().Items("log").Encrypt(nil, nil, 5)
	if bytes.Equal(first[:12], second[:12]) {
		t.Errorf("got the nonce %x twice", first[:12])
	}
}

func TestRangesThatShareACacheSlotKeepTheirOwnSubkeys(t *testing.T) {
	key := NewKey()
	shared := key.Items("body")
	var wg sync.WaitGroup
	for i := range uint64(4) {
		number := i * uint64(len(shared.subkeys)) * numbersPerSubkey
		wg.Go(func() {
			own := key.Items("body")
			for range 100 {
				if _, err := own.Decrypt(nil, shared.Encrypt(nil, nil, number), number); err != nil {
					t.Errorf("number %d: %v", number, err)
				}
			}
		})
	}
	wg.Wait()
}

func TestPrintingAKeyHidesItsSecret(t *testing.T) {
	key := fixedKey()
	if got := fmt.Sprintf("%v %+v %#v", key, *key, key); strings.Contains(got, "167 167") || strings.Contains(got, "0xa7, 0xa7") {
		t.Errorf("got %s", got)
	}
}
