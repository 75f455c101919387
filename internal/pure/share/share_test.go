package share_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"holdfast.internal/internal/pure/share"
)

const limit share.Limit = 1000

func TestSharesComeOnTopOfTheLimit(t *testing.T) {
	u := share.Usage{}
	for i := range 22 {
		want := 50
		switch i {
		case 0:
			want = 1000
		case 21:
			want = 0
		}
		account := strconv.Itoa(i)
		if got := limit.Free(share.Version, u, account); got != want {
			t.Fatalf("account %d: got %d, want %d", i, got, want)
		}
		u.Add(account, want)
	}
}

func TestOtherSharesTakeNothingFromAnAccount(t *testing.T) {
	u := share.Usage{"a": 999, "b": 50, "c": 1}
	if got := limit.Free(share.Version, u, "a"); got != 1 {
		t.Errorf("got %d, want 1", got)
	}
	u.Add("a", 1)
	if got := limit.Reached(share.Version, u); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %q, want a and b", got)
	}
}

func TestRandomUsageIsBoundedAndNeverStricterThanTheTotal(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		u, total, accounts := share.Usage{}, 0, 1+random.IntN(60)
		for range 200 {
			account := strconv.Itoa(random.IntN(accounts))
			free, before := limit.Free(share.Version, u, account), max(0, int(limit)-total)
			if old := limit.Free(share.Version-1, u, account); old != before || free < before || total+free > 2000 || u[account]+free > 1000 {
				t.Fatalf("%v: account %s can add %d, and %d without shares", u, account, free, old)
			}
			u.Add(account, free+1)
			over, _ := limit.Exceeded(share.Version, u)
			u.Add(account, -1)
			if full, _ := limit.Exceeded(share.Version, u); full || !over {
				t.Fatalf("%v: exceeded: %t, and with one more of account %s: %t", u, full, account, over)
			}
			removed := random.IntN(u[account] + 1)
			u.Add(account, -removed)
			total += free - removed
		}
	}
}
