package jepsen_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

var recordCommit = flag.String("record", "", "record the data directories and responses of this `commit` in "+releasesDir)

// recordingTime is the wall clock time while a release is recorded. Cluster time never goes backwards, so a node that
// opens the data directories before that date resumes from the moment they were written. No visibility timeout, delay
// or retention period has expired, and no clock has to be set.
var recordingTime = time.Date(2100, time.January, 1, 0, 0, 0, 0, time.UTC)

// TestRecordRelease implements `make record`, which saves a release's data directories and responses.
func TestRecordRelease(t *testing.T) {
	if *recordCommit == "" {
		testenv.LeaveTo(t, "record")
	}
	executable := releasedBinary(t, *recordCommit)
	recordings := []*recording{{Nodes: 1}, {Nodes: 3}}
	if !predates(*recordCommit, version5Release) {
		recordings = append(recordings, &recording{Nodes: 1, MasterKey: fault.NewMasterKey()}) // only one encrypted node, because three would take 2.7 MB
	}
	for _, r := range recordings {
		r.Commit = *recordCommit
		t.Run(filepath.Base(r.path("")), func(t *testing.T) {
			t.Parallel()
			r.writeDirs(t, executable)
			r.writeResponses(t, executable)

			// The release itself must pass the checks that later binaries have to pass.
			stored := &recording{}
			readJSON(t, r.path(".json"), stored)
			nodes := stored.unpack(t)
			startAs(t, executable, nodes...)
			stored.expectMetricHistory(t, nodes)
			stored.expectWhole(t, nodes)
		})
	}
}

// writeDirs makes the binary store everything twice, once in a snapshot and once in the log after it, and then kills
// the nodes. In a cluster, the log continues past a digest comparison.
func (r *recording) writeDirs(t *testing.T, executable string) {
	snapshotEntries := "500"
	if r.Nodes > 1 {
		snapshotEntries = "3000"
	}
	flags := append(r.keyFlags(t), "--public-url", "http://holdfast.test", "--test-mode", "--test-snapshot-entries", snapshotEntries)
	if r.MasterKey != "" {
		flags = append(flags, "--encrypt")
	}
	nodes := newNodes(t, r.Nodes, flags...)
	startAs(t, executable, nodes...)
	setClocks(t, recordingTime, nodes...)
	s := &scenario{t: t, executable: executable, recording: r, nodes: nodes, callers: callersOf(nodes...)}
	if !predates(r.Commit, version5Release) {
		s.metricHistory()
	}
	s.store("snapshot")
	stored := lastApplied(t, nodes...)
	s.refuseUntil(func() bool { return haveSnapshots(t, stored, nodes...) })
	s.refuseUntil(func() bool { return r.Nodes == 1 || len(status(t, nodes[0]).Groups[0].Digests) > 0 })
	tail := lastApplied(t, nodes...) + 1
	s.store("tail")
	for _, e := range r.Reads { // in format 1, reads are log entries too
		lastingResponse(t, s.next(), e.Request)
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
	writeZip(t, r.path(".zip"), filepath.Dir(nodes[0].DataDir()))
}

func writeZip(t *testing.T, path, dir string) {
	t.Helper()
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	testenv.Must(t, archive.AddFS(os.DirFS(dir)))
	testenv.Must(t, archive.Close())
	testenv.Must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	testenv.Must(t, os.WriteFile(path, packed.Bytes(), 0o644))
}

// setClocks sets the nodes' wall clocks forward, and waits until cluster time catches up.
func setClocks(t *testing.T, to time.Time, nodes ...*fault.Node) {
	ahead := time.Until(to)
	for _, n := range nodes {
		testenv.Must(t, n.SkewClock(ahead))
	}
	for _, n := range nodes {
		awaitTrue(t, "the step of cluster time", func() bool { return status(t, n).Time.Cluster >= to.UnixMilli() })
	}
}

// writeResponses starts the binary on the recorded data directories, and records its responses.
func (r *recording) writeResponses(t *testing.T, executable string) {
	nodes := r.unpack(t)
	for _, n := range nodes {
		r.Logs = append(r.Logs, loggedKinds(t, executable, n, 0, r.keyFlags(t)...))
	}
	startAs(t, executable, nodes...)
	b := callersOf(nodes...)[0]
	for _, exchanges := range [][]exchange{r.Metrics, r.Reads, r.Sequel} {
		for i, e := range exchanges {
			exchanges[i].Answer = lastingResponse(t, b, e.Request)
		}
	}
	for i, l := range r.Listings {
		_, r.Listings[i].Output = command(t, nodes[0], l.Command...)
	}
	killAll(t, nodes...)
	writeJSON(t, r.path(".json"), r)
}

func writeJSON(t *testing.T, path string, v any) {
	t.Helper()
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "\t")
	testenv.Must(t, encoder.Encode(v))
	testenv.Must(t, os.WriteFile(path, text.Bytes(), 0o644))
}
