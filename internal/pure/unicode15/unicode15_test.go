package unicode15

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode"
)

func TestTablesNeverChange(t *testing.T) {
	const want = "c2812fa6c96b77beb75b32891f4253722a68d9a52de8cb8333552bf63842becb"
	text := fmt.Append(nil, lowerCase, upperCase, folded, letters, marks, numbers, digits, separators, spaces)
	if got := fmt.Sprintf("%x", sha256.Sum256(text)); got != want {
		t.Errorf("got checksum %s, want %s", got, want)
	}
}

func needUnicode15(t *testing.T) {
	t.Helper()
	if unicode.Version != "15.0.0" {
		t.Skipf("this toolchain has Unicode %s", unicode.Version)
	}
}

func TestEveryCharacterMatchesTheStandardLibrary(t *testing.T) {
	needUnicode15(t)
	for r := rune(0); r <= unicode.MaxRune; r++ {
		lowest := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			lowest = min(lowest, other)
		}
		if got, want := [...]rune{LowerRune(r), UpperRune(r), folded.convert(r)}, [...]rune{unicode.ToLower(r), unicode.ToUpper(r), lowest}; got != want {
			t.Fatalf("%U: got lower, upper and folded %U, want %U", r, got, want)
		}
		got := [...]bool{IsLetter(r), IsMark(r), IsNumber(r), IsDigit(r), IsSeparator(r), IsSpace(r)}
		want := [...]bool{unicode.IsLetter(r), unicode.IsMark(r), unicode.IsNumber(r), unicode.IsDigit(r), unicode.Is(unicode.Z, r), unicode.IsSpace(r)}
		if got != want {
			t.Fatalf("%U: got classes %v, want %v", r, got, want)
		}
	}
}

func TestStringsMatchTheStandardLibrary(t *testing.T) {
	needUnicode15(t)
	parts := []string{"k", "K", "\u212a", "s", "\u017f", "i", "İ", "ı", "ß", "ẞ", "σ", "ς", "Σ", "ǅ", "𐐀", "𐐨", " ", "\u0085", "\xc2", "\x85", "\ufffd"}
	random := rand.New(rand.NewPCG(15, 0))
	text := func() (s string) {
		for range random.IntN(4) {
			s += parts[random.IntN(len(parts))]
		}
		return s
	}
	for range 50_000 {
		a, b := text(), text()
		if got, want := EqualFold(a, b), strings.EqualFold(a, b); got != want {
			t.Fatalf("EqualFold(%+q, %+q): got %v, want %v", a, b, got, want)
		}
		if got, want := [...]string{ToLower(a), ToUpper(a), TrimSpace(a)}, [...]string{strings.ToLower(a), strings.ToUpper(a), strings.TrimSpace(a)}; got != want {
			t.Fatalf("%+q: got lower, upper and trimmed %+q, want %+q", a, got, want)
		}
	}
}
