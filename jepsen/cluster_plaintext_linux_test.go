package jepsen_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

var plaintextMarkers = []string{
	"marker-queue", "marker-policy", "marker-body", "marker-attribute", "marker-topic", "marker-password", damagedBody,
}

const damagedBody = "marker-damaged"

// An unencrypted node and an encrypted node hold the same data. The encrypted node receives it through a snapshot with
// a damaged body, a repair and the log, and then merges its segments. Plaintext may appear only on the unencrypted
// node's raw volume (including free blocks) and in its backups.
func TestClusterPlaintextOnRawVolumes(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	endpoint := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(endpoint.Close)
	dir, disks := t.TempDir(), []*fault.Disk{newDisk(t, 128<<20), newDisk(t, 128<<20)}
	keyFlags := masterKeyFlags(t, filepath.Join(dir, "master.key"), fault.NewMasterKey())
	c := newTrio(t, fault.ClusterOptions{
		Data:  []string{filepath.Join(disks[0].Path(), "data"), filepath.Join(disks[1].Path(), "data")},
		Flags: append([]string{"--founder", "n1", "--disk-reserve", "16MiB", "--test-mode", "--test-retain-log", "1"}, keyFlags...),
	})
	plain, encrypted := c.Nodes()[0], c.Nodes()[1]
	encrypted.SetEncrypted()
	backup := func(n *fault.Node) string { // a backup also triggers a snapshot
		path := filepath.Join(dir, c.Name(n)+".backup")
		runSnapshot(t, "save", path, "--admin", n.Admin())
		return path
	}

	restart(t, plain)
	filler := createQueue(t, c.unrecorded(plain), "filler", "30")
	awaitTrue(t, "a truncated log", func() bool {
		c.pour(t.Context(), filler, []*fault.Node{plain}, 10*pourBody*pourBatch, 1<<40)
		backup(plain)
		return c.status(plain).Groups[0].First > 1
	})
	client := callersOf(plain)[0]
	insist(t, client, queueRequest("DeleteQueue", "filler"))
	storeMarkers(t, client, "transferred", endpoint.URL)
	insist(t, client, sendRequest("marker-queue-transferred", "x"+damagedBody))
	backup(plain)
	segment, offset := findInSegments(t, plain, damagedBody)
	testenv.Must(t, fault.FlipBit(segment, offset-1, 0)) // damage the "x" before the marker, so that the marker stays intact
	c.change("add", c.Add, encrypted, plain)
	testenv.Must(t, fault.FlipBit(segment, offset-1, 0)) // undo the damage, so that this node can supply the repair
	awaitSaid(t, encrypted, "damaged data repaired")

	// The next snapshot merges the segment of the repaired body with the new bodies.
	segments := segmentFiles(t, encrypted)
	storeMarkers(t, client, "replicated", endpoint.URL)
	backups := []string{backup(plain), backup(encrypted)}
	awaitTrue(t, "a merge", func() bool { return !slices.Contains(segmentFiles(t, encrypted), segments[0]) })
	testenv.Must(t, c.Kill())
	runOK(t, append([]string{"wal", "verify", encrypted.DataDir()}, keyFlags...)...)

	for i, want := range [][]string{plaintextMarkers, nil} {
		testenv.Must(t, disks[i].Remount()) // writes the page cache to the image
		for _, path := range []string{disks[i].Image(), backups[i]} {
			data, err := os.ReadFile(path)
			testenv.Must(t, err)
			got := slices.DeleteFunc(slices.Clone(plaintextMarkers), func(m string) bool { return !bytes.Contains(data, []byte(m)) })
			if !slices.Equal(got, want) {
				t.Errorf("n%d: got %q in %s, want %q", i+1, got, filepath.Base(path), want)
			}
		}
	}
}

// storeMarkers stores all markers but damagedBody in a new queue and a new topic.
func storeMarkers(t *testing.T, b caller, suffix, endpoint string) {
	t.Helper()
	queue, topic := "marker-queue-"+suffix, "marker-topic-"+suffix
	policy := `{"Statement":{"Sid":"marker-policy","Effect":"Allow","Principal":"*","Action":"sqs:SendMessage","Resource":"` + queueARN + queue + `"}}`
	insist(t, b, createRequest(queue, object{"Policy": policy}))
	insist(t, b, sendRequest(queue, "marker-body", "MessageAttributes", object{"a": object{"DataType": "String", "StringValue": "marker-attribute"}}))
	insist(t, b, snsRequest("CreateTopic", "Name", topic))
	insist(t, b, snsRequest("Subscribe", "TopicArn", topicARN+topic, "Protocol", "https",
		"Endpoint", strings.Replace(endpoint, "http://", "https://user:marker-password@", 1)))
}

func segmentFiles(t *testing.T, n *fault.Node) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(n.DataDir(), "segments", "*.seg"))
	testenv.Must(t, err)
	return paths
}

func findInSegments(t *testing.T, n *fault.Node, text string) (path string, offset int64) {
	t.Helper()
	for _, path := range segmentFiles(t, n) {
		data, err := os.ReadFile(path)
		testenv.Must(t, err)
		if i := bytes.Index(data, []byte(text)); i >= 0 {
			return path, int64(i)
		}
	}
	t.Fatalf("no segment contains %q", text)
	return "", 0
}
