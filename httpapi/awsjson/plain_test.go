package awsjson

import (
	"slices"
	"testing"
)

// plainLength subtracts whole words, so a borrow can carry into the next byte. The test therefore tries every byte pair
// within a word, across two words, and past the last full word.
func TestPlainLengthOfEveryPair(t *testing.T) {
	for _, at := range []int{0, 3, 7, 15} {
		s := []byte(`aaaaaaaaaaaaaaaaaa"`)
		for pair := range 1 << 16 {
			s[at], s[at+1] = byte(pair), byte(pair>>8)
			want := slices.IndexFunc(s, func(c byte) bool { return c == '"' || c == '\\' || c < ' ' })
			if got := plainLength(s); got != want {
				t.Fatalf("%q: got %d, want %d", s, got, want)
			}
		}
	}
}
