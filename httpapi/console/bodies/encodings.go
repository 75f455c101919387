package bodies

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"io"
	"unicode"
)

// decompress returns up to limit decompressed bytes. format is empty unless data is valid gzip or zlib up to there.
func decompress(data []byte, limit int64) (format string, inner []byte) {
	var r io.Reader
	if z, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		format, r = "gzip", z
	} else if z, err := zlib.NewReader(bytes.NewReader(data)); err == nil {
		format, r = "zlib", z
	} else {
		return "", nil
	}
	inner, err := io.ReadAll(io.LimitReader(r, limit))
	if err != nil {
		return "", nil
	}
	return format, inner
}

// Many words, numbers and IDs are valid base64. These minimum lengths prevent them from being decoded.
const (
	minBase64         = 8
	minUnpaddedBinary = 64
)

var base64Forms = []*base64.Encoding{
	base64.StdEncoding.Strict(), base64.URLEncoding.Strict(), base64.RawStdEncoding.Strict(), base64.RawURLEncoding.Strict(),
}

// decodeBase64 decodes text and reports whether it was most likely intended as base64.
func decodeBase64(text []byte) ([]byte, bool) {
	if text = bytes.TrimSpace(text); len(text) < minBase64 {
		return nil, false
	}
	room := make([]byte, base64.RawStdEncoding.DecodedLen(len(text)))
	for i, form := range base64Forms {
		if n, err := form.Decode(room, text); err == nil {
			format, _ := decompress(room[:n], 1)
			return room[:n], format != "" || isReadable(room[:n]) || i == 0 && looksEncoded(text)
		}
	}
	return nil, false
}

// looksEncoded reports whether text looks like base64 of binary data rather than a name, path or hex digest.
func looksEncoded(text []byte) bool {
	if bytes.HasSuffix(text, []byte("=")) {
		return bytes.ContainsFunc(text, unicode.IsUpper)
	}
	capitals := 0
	for _, c := range text {
		if unicode.IsUpper(rune(c)) {
			capitals++
		}
	}
	// In base64 of random bytes, 26 of every 64 characters are uppercase.
	return len(text) >= minUnpaddedBinary && capitals >= len(text)/4 && bytes.ContainsFunc(text, unicode.IsLower)
}
