package sigv4

import (
	"fmt"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// A Signature caches the time and header lists of earlier requests. The cache must not affect later requests.
func FuzzReusedSignature(f *testing.F) {
	for number, v := range vectors {
		f.Add(vectors[number%len(vectors)+1].text, v.text)
	}
	key := NewKey(exampleSecret)
	outcome := func(s *Signature, text string) string {
		r := readRequest(text)
		if err := s.Parse(r); err != nil || !s.Present() {
			return fmt.Sprint(err)
		}
		return fmt.Sprint(string(s.KeyID), s.time.Unix(), s.expires, s.Verify(r, key, Expected{"us-east-1", "sqs", newYear}))
	}
	f.Fuzz(func(t *testing.T, earlier, text string) {
		var want string
		if n := testenv.AllocatedBytes(func() { want = outcome(new(Signature), text) }); n > 1<<20+1024*uint64(len(text)) {
			t.Errorf("%d bytes allocated for %d", n, len(text))
		}
		var reused Signature
		outcome(&reused, earlier)
		for range 2 {
			if got := outcome(&reused, text); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	})
}
