package jepsen_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"holdfast.internal/internal/testenv"
	"holdfast.internal/jepsen/fault"
)

var recordCommit = flag.String("record", "", "record the data folders and answers of this `commit` in "+releasesDir)

// recordingTime is what the clocks show while a release is recorded. Cluster time never
// goes back, so whoever opens the folders before that day goes on at the moment when they
// were written: no lease, delay or retention has run out, and no clock has to be set.
var recordingTime = time.Date(2100, time.January, 1, 0, 0, 0, 0, time.UTC)

// TestRecordRelease is the recorder behind `make record`.
func TestRecordRelease(t *testing.T) {
	if *recordCommit == "" {
		testenv.LeaveTo(t, "record")
	}
	program := releasedProgram(t, *recordCommit)
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			r := &recording{Commit: *recordCommit, Nodes: size}
			r.writeFolders(t, program)
			r.writeAnswers(t, program)

			// What is asked of later programs, the release itself must do.
			nodes := r.unpack(t)
			startAs(t, program, nodes...)
			readRecording(t, r.Commit, size).expectWhole(t, nodes)
		})
	}
}

// writeFolders has the program store everything twice, in a snapshot and in the log
// behind it, and kills it. The log of members goes on past a comparison of digests.
func (r *recording) writeFolders(t *testing.T, program string) {
	snapshotEntries := "500"
	if r.Nodes > 1 {
		snapshotEntries = "3000"
	}
	nodes := newNodes(t, r.Nodes, "--public-url", "http://holdfast.test", "--test-mode", "--test-snapshot-entries", snapshotEntries)
	startAs(t, program, nodes...)
	setClocks(t, nodes)
	s := &scenario{t: t, recording: r, nodes: nodes, callers: callersOf(nodes...)}
	s.store("snapshot")
	stored := lastApplied(t, nodes...)
	s.refuseUntil(func() bool { return haveSnapshots(t, stored, nodes...) })
	s.refuseUntil(func() bool { return r.Nodes == 1 || len(status(t, nodes[0]).Groups[0].Digests) > 0 })
	tail := lastApplied(t, nodes...) + 1
	s.store("tail")
	for _, e := range r.Questions { // entries of the log in format 1
		lastingAnswer(t, s.next(), e.Request)
	}
	for i, m := range r.Moves {
		r.Moves[i].Moved = latestTask(t, newClient(t, nodes[0]), queueARN+m.From).Moved
	}
	s.refuse()
	awaitEqualStates(t, nodes...)
	for _, n := range nodes {
		if haveSnapshots(t, tail, n) {
			t.Fatal("a snapshot has taken in what was meant for the log")
		}
	}
	killAll(t, nodes...)

	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	must(t, archive.AddFS(os.DirFS(filepath.Dir(nodes[0].DataDir()))))
	must(t, archive.Close())
	must(t, os.MkdirAll(filepath.Join(releasesDir, r.Commit), 0o755))
	must(t, os.WriteFile(r.path(".zip"), packed.Bytes(), 0o644))
}

// setClocks sets the wall clocks to recordingTime, and waits until cluster time follows.
func setClocks(t *testing.T, nodes []*fault.Node) {
	ahead := time.Until(recordingTime)
	for _, n := range nodes {
		must(t, n.SkewClock(ahead))
	}
	for _, n := range nodes {
		awaitTrue(t, "the step of cluster time", func() bool { return status(t, n).Time.Cluster >= recordingTime.UnixMilli() })
	}
}

// writeAnswers starts the program on the recorded folders, and keeps what it says.
func (r *recording) writeAnswers(t *testing.T, program string) {
	nodes := r.unpack(t)
	for _, n := range nodes {
		r.Logs = append(r.Logs, loggedKinds(t, program, n, 0))
	}
	startAs(t, program, nodes...)
	b := callersOf(nodes...)[0]
	for _, exchanges := range [][]exchange{r.Questions, r.Sequel} {
		for i, e := range exchanges {
			exchanges[i].Answer = lastingAnswer(t, b, e.Request)
		}
	}
	for i, l := range r.Listings {
		_, r.Listings[i].Output = command(t, nodes[0], l.Command...)
	}
	killAll(t, nodes...)

	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "\t")
	must(t, encoder.Encode(r))
	must(t, os.WriteFile(r.path(".json"), text.Bytes(), 0o644))
}
