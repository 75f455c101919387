package encryption

import (
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"sync/atomic"
)

// Overhead is the number of bytes that encryption adds to an item.
const Overhead = 28

// numbersPerSubkey is how many consecutive item numbers share a subkey. It is part of the stored format.
const numbersPerSubkey = 1 << 20

// ErrInvalid means that data was changed, moved or cut off, or that it belongs to another key.
var ErrInvalid = errors.New("decryption failed: the data is corrupt or belongs to another key")

// Items encrypts numbered items of one kind. It is safe for concurrent use.
type Items struct {
	key     *Key
	purpose string
	subkeys [128]atomic.Pointer[subkey] // a direct-mapped cache
}

type subkey struct {
	numberRange uint64
	aead        cipher.AEAD
}

// Items returns the cipher for items with the given purpose, such as "log". The purpose is
// part of the stored format. The result caches subkeys, so keep it.
func (k *Key) Items(purpose string) *Items { return &Items{key: k, purpose: purpose} }

// Encrypt appends the encrypted plaintext to dst. The spare capacity of dst must begin exactly
// at plaintext, or not overlap it. Decryption needs the same number and context.
func (c *Items) Encrypt(dst, plaintext []byte, number uint64, context ...uint64) []byte {
	return c.aead(number).Seal(dst, nil, plaintext, additionalData(number, context))
}

// Decrypt appends the decrypted item to dst, which may be item[:0]. Its error is [ErrInvalid],
// after which the spare capacity of dst is undefined.
func (c *Items) Decrypt(dst, item []byte, number uint64, context ...uint64) ([]byte, error) {
	dst, err := c.aead(number).Open(dst, nil, item, additionalData(number, context))
	if err != nil {
		return nil, ErrInvalid
	}
	return dst, nil
}

func (c *Items) aead(number uint64) cipher.AEAD {
	numberRange := number / numbersPerSubkey
	slot := &c.subkeys[numberRange%uint64(len(c.subkeys))]
	cached := slot.Load()
	if cached == nil || cached.numberRange != numberRange {
		cached = &subkey{numberRange, c.key.subkey(c.purpose, numberRange)}
		slot.Store(cached)
	}
	return cached.aead
}

func additionalData(number uint64, context []uint64) []byte {
	data := binary.BigEndian.AppendUint64(make([]byte, 0, 8+8*len(context)), number)
	for _, value := range context {
		data = binary.BigEndian.AppendUint64(data, value)
	}
	return data
}
