// Package encryption encrypts data at rest with AES-256-GCM.
//
// A data directory or a backup has one random [Key]. The key encrypts nothing itself:
// HKDF-SHA-256 derives a subkey for each purpose and each range of 2²⁰ item numbers, which
// keeps every subkey far below the 2³² encryptions that random nonces allow.
//
// Nonces are random, never derived from a position, because a truncated log or a copied
// directory reuses positions for other contents.
//
// An encrypted item is a 12-byte nonce, the ciphertext and a 16-byte tag. The tag covers the
// item's number and context, so an item that is moved to another place does not decrypt.
//
// An encrypted stream is a sequence of items, numbered from 0. Each holds 64 KiB, except the
// last, which holds less and may be empty. A stream that is cut off at any byte is therefore
// invalid.
package encryption
