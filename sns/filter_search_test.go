package sns

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestSearchFindsTheFirstOccurrence(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	var e evaluation
	for range 20_000 {
		var runs strings.Builder
		period := []string{"a", "ab", "aab", "abaab", strings.Repeat("a", 20) + "b"}[random.IntN(5)]
		for range 1 + random.IntN(8) {
			runs.WriteString(strings.Repeat(period, 100)[:1+random.IntN(100)])
		}
		text := runs.String()
		from := random.IntN(len(text))
		part := text[from:from+1+random.IntN(len(text)-from)] + []string{"", "", "a", "b"}[random.IntN(4)]
		want := strings.Index(text, part)
		if want >= 0 {
			want += len(part)
		}
		if got := e.search(text, part); got != want {
			t.Fatalf("%s in %s: got %d, want %d", part, text, got, want)
		}
	}
}
