package main

import "testing"

func TestRatioPairsRounds(t *testing.T) {
	for want, older := range map[string][]float64{"0.5 (0.5 to 3)": {2, 4, 1}, "–": {2, -4, 1}} {
		if got := ratio([]float64{1, 2, 3}, older); got != want {
			t.Errorf("beside %v: got %s, want %s", older, got, want)
		}
	}
}

func TestTableJudgesTheMedianOfTheFirstProgram(t *testing.T) {
	newer, older := &column{binary: "new"}, &column{binary: "old"}
	for _, value := range []float64{9, 1, 2} {
		newer.add("cheap", bar{most: 2}, value, 0.5, 80)
		newer.add("dear", bar{most: 1}, value, 0.5, 80)
		newer.add("fast", bar{least: 2}, value, 0.9, 80)
		newer.add("slow", bar{least: 3}, value, 0.9, 80)
		newer.add("waiting", bar{least: 2}, value, 0.8, 80)
	}
	older.add("cheap", bar{most: 2}, 1234.4, 1, 70) // and was interrupted
	const want = `| workload | target | fdatasync | new | busy | old | busy | newer ÷ older |
|---|---|---|---|---|---|---|---|
| cheap | ≤ 2: met | 80 µs | 2 (1 to 9) | 50 % | 1234 (1234 to 1234) | 100 % | 0.00729 (0.00729 to 0.00729) |
| dear | ≤ 1: missed | 80 µs | 2 (1 to 9) | 50 % |
| fast | ≥ 2: met | 80 µs | 2 (1 to 9) | 90 % |
| slow | ≥ 3: missed | 80 µs | 2 (1 to 9) | 90 % |
| waiting | ≥ 2: does not count, cores not busy | 80 µs | 2 (1 to 9) | 80 % |
`
	if got := table([]*column{newer, older}); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
