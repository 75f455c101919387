package main

import (
	"strings"
	"testing"
)

func TestTableComparesCompletedRounds(t *testing.T) {
	build, older, control := &column{name: "build"}, &column{name: "older"}, &column{name: "control"}
	for _, value := range []float64{9, 1, 2} {
		build.add("send", "µs", value)
		older.add("send", "µs", 2*value)
	}
	control.add("send", "µs", 10) // only one sample, as if the run had been interrupted
	build.add("cycle", "bytes", 1234.4)
	const want = `| workload | measurement | build | older | control | build ÷ older | build ÷ control |
|---|---|--:|--:|--:|--:|--:|
| send | µs | 2 (1 to 9) | 4 (2 to 18) | 10 (10 to 10) | 0.50 (0.50 to 0.50) | 0.90 |
| cycle | bytes | 1234 (1234 to 1234) | – | – | – | – |
`
	if got := table([]*column{build, older, control}); !strings.HasPrefix(got, want) {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
