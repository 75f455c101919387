package awsjson

import (
	"encoding/binary"
	"math/bits"
)

// A message body that is itself JSON has an escape every few bytes. Searching for each one, and copying the text before
// it, costs mispredicted branches and a call to memmove. So this file finds all escapes of a block at once, as a bit
// mask, and copies pieces of fixed size: the excess is overwritten by what follows. It handles only two-byte escapes,
// such as \" and \n, and leaves the rest to its callers. Masking an index changes nothing, but saves a bounds check.
const (
	blockSize = 64 // bytes; one for each bit of a mask

	// inputSize and outputSize are the bytes that translating one block may read and write. A copy can begin at the end
	// of the block, and escaping can double the block.
	inputSize  = 2 * blockSize
	outputSize = 3 * blockSize
)

// escapeLetters maps a byte to the letter of its two-byte escape in a response, and unescapedBytes maps a letter in a
// request to its byte. Both have 0 where there is no such escape.
var (
	escapeLetters  = [256]byte{'"': '"', '\\': '\\', '\n': 'n', '\r': 'r', '\t': 't'}
	unescapedBytes = [256]byte{'"': '"', '\\': '\\', 'n': '\n', 'r': '\r', 't': '\t', '/': '/', 'b': '\b', 'f': '\f'}
)

// escapeBlocks appends an escaped prefix of s to dst, and returns the rest of s. It stops at a byte that needs a \u
// escape, at a block without escapes, and when s or the capacity of dst is too short for another block.
func escapeBlocks(dst, s []byte) (_, rest []byte) {
	for more := true; more && len(s) >= inputSize && cap(dst)-len(dst) >= outputSize; {
		var written, read int
		written, read, more = escapeBlock((*[outputSize]byte)(dst[len(dst):cap(dst)]), (*[inputSize]byte)(s))
		dst, s = dst[:len(dst)+written], s[read:]
	}
	return dst, s
}

// escapeBlock translates a block up to its last escape. more reports whether to continue with another block.
func escapeBlock(out *[outputSize]byte, in *[inputSize]byte) (written, read int, more bool) {
	for special := specialBytes(in); special != 0; special &= special - 1 {
		at := bits.TrailingZeros64(special)
		letter := escapeLetters[in[at]]
		if letter == 0 {
			return written, read, false
		}
		copyRun(out[written&(2*blockSize-1):], in[read&(blockSize-1):], at-read)
		written += at - read
		out[written], out[written+1] = '\\', letter
		written, read = written+2, at+1
	}
	return written, read, read > 0
}

// unescapeBlocks appends an unescaped prefix of s to dst, and returns the rest of s, which never begins inside an
// escape. It stops before the closing quote, a \u escape or an error, at a block without escapes, and when s or the
// capacity of dst is too short for another block.
func unescapeBlocks(dst, s []byte) (_, rest []byte) {
	for more := true; more && len(s) >= inputSize && cap(dst)-len(dst) >= inputSize; {
		var written, read int
		written, read, more = unescapeBlock((*[inputSize]byte)(dst[len(dst):cap(dst)]), (*[inputSize]byte)(s))
		dst, s = dst[:len(dst)+written], s[read:]
	}
	return dst, s
}

// unescapeBlock is the counterpart of escapeBlock.
func unescapeBlock(out, in *[inputSize]byte) (written, read int, more bool) {
	for special := specialBytes(in); special != 0; {
		at := bits.TrailingZeros64(special)
		c := unescapedBytes[in[at+1]]
		if in[at] != '\\' || c == 0 {
			return written, read, false
		}
		special &^= (special & -special) * 0b11 // the backslash and its letter, which can be special too
		copyRun(out[written&(blockSize-1):], in[read&(blockSize-1):], at-read)
		written += at - read
		out[written] = c
		written, read = written+1, at+2
	}
	return written, read, read > 0
}

// specialBytes returns a mask in which bit i is set if byte i of the first block is a quote, a backslash or a control
// character. Unlike in plainLength, no carry crosses from one byte to the next, so every bit is exact.
func specialBytes(in *[inputSize]byte) (mask uint64) {
	const (
		ones, tops = 0x0101010101010101, 0x8080808080808080
		gather     = 0x0002040810204081 // a factor that moves the top bit of byte i to bit i of the highest byte
	)
	for i := 0; i < blockSize; i += 8 {
		w := binary.LittleEndian.Uint64(in[i : i+8])
		low := w &^ tops
		// Each sum sets the top bit of the bytes that pass its test. Flipping bit 1 turns a quote into a space.
		aboveSpace := (low ^ ones*2) + ones*(0x7f-' ')
		notBackslash := (low ^ ones*'\\') + ones*0x7f
		special := tops &^ (aboveSpace&notBackslash | w)
		mask = mask>>8 | special*gather&(0xff<<56)
	}
	return mask
}

// copyRun copies at least n bytes, where n is less than blockSize. The compiler inlines moves of up to 16 bytes, and
// calls memmove for larger ones.
func copyRun(dst, src []byte, n int) {
	to, from := (*[blockSize]byte)(dst), (*[blockSize]byte)(src)
	*(*[16]byte)(to[0:]) = [16]byte(from[0:])
	if n > 16 {
		*(*[16]byte)(to[16:]) = [16]byte(from[16:])
		*(*[16]byte)(to[32:]) = [16]byte(from[32:])
		*(*[16]byte)(to[48:]) = [16]byte(from[48:])
	}
}
