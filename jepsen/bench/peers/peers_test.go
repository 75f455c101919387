package main

import (
	"encoding/xml"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}

func TestTableAndPictureShowMedians(t *testing.T) {
	second := func(messages int, busy float64) sample {
		usage := turn.Usage{Elapsed: time.Second, Busy: busy, CPU: []time.Duration{time.Second / 4, time.Second / 4}}
		return sample{turn.Result{Usage: usage, Messages: messages, P50: time.Millisecond, P99: 2 * time.Millisecond}, 90 * time.Microsecond}
	}
	c := &comparison{failures: []error{errors.New("refused")}}
	for _, messages := range []int{9000, 1000, 2000} {
		c.add("send", holdfast, second(messages, 0.9))
		c.add("send", broker{id: "other", name: "A & B"}, second(messages/2, 0.4))
	}
	contains(t, c.table(),
		"| Holdfast | 2000 | 1000 to 9000 (3) |  | 1.0, 2.0 ms | 250 µs | 90 % | 90 µs |",
		"| A & B | 1000 † | 500 to 4500 (3) | 2.00 × | 1.0, 2.0 ms | 500 µs | 40 % | 90 µs |",
		`Failed: "refused"`)
	must(t, xml.Unmarshal([]byte(c.picture()), new(struct{})))
	contains(t, c.picture(), `width="190"`, `width="95"`, ">1000 †<")
}

func TestPageShowsSettingsAndVersions(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		must(t, err)
		return string(text)
	}
	page := read("../../../docs/performance.md")
	files, err := settings.ReadDir("settings")
	must(t, err)
	for _, file := range files {
		contains(t, page, "```text\n"+read("settings/"+file.Name())+"```")
	}
	for _, peer := range peers {
		pins := regexp.MustCompile(peer.id + `\) pins=\((.+)\)`).FindStringSubmatch(read("install.sh"))
		if pins == nil {
			t.Fatalf("install.sh has no pins of %s", peer.id)
		}
		contains(t, page, strings.Fields(pins[1])...)
	}
}

func TestSiteTellsOfABrokerThatEndsAndLeavesNoData(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := newSite(options{out: t.TempDir()}, "other", 1)
	must(t, err)
	must(t, s.spawn(nil, "sleep", "3600"))
	must(t, s.spawn(nil, "sh", "-c", "exit 3"))
	err = s.await(t.Context(), func() error { return errors.New("not ready") })
	contains(t, err.Error(), "exit status 3", "other-1.log")
	must(t, s.close())
	if left, _ := os.ReadDir("."); len(left) > 0 {
		t.Errorf("got %v, want nothing left", left)
	}
}
