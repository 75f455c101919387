package cli

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// Fingerprints of the master keys 0 and 1 of masterKeyArgs.
const (
	fingerprint0 = "66687aadf862bd77"
	fingerprint1 = "72cd6e8422c407fb"
)

// masterKeyArgs writes a master key file and returns the flag that names it. Each key is one byte of keys, repeated.
func masterKeyArgs(t *testing.T, keys ...byte) []string {
	t.Helper()
	path, text := filepath.Join(t.TempDir(), "master.key"), ""
	for _, key := range keys {
		text += base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{key}, 32)) + "\n"
	}
	clitest.WriteFile(t, path, text)
	return []string{"--master-key-file", path}
}

func serveEncrypted(t *testing.T, data string, args ...string) *served {
	t.Helper()
	return serve(t, data, slices.Concat(masterKeyArgs(t, 0), []string{"--encrypt"}, args)...)
}

func failedStart(t *testing.T, code int, data string, args ...string) string {
	t.Helper()
	return command(t, code, append([]string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"}, args...)...)
}

// filesBelow returns the contents of every file under root, keyed by path.
func filesBelow(t *testing.T, root string) map[string]string {
	t.Helper()
	files := map[string]string{}
	if err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return files
}

var plaintextMarkers = []string{"marker-queue", "marker-body", "marker-attribute", "marker-password"}

// storeMarkers stores the strings in plaintextMarkers on the node, and returns the ID of the message that it sends.
func storeMarkers(t *testing.T, s *served) (messageID string) {
	t.Helper()
	queue := createQueue(t, s, "marker-queue", nil)
	sent, err := s.SQS.SendMessage(t.Context(), &sqs.SendMessageInput{
		QueueUrl: &queue, MessageBody: aws.String("marker-body"),
		MessageAttributes: map[string]types.MessageAttributeValue{"a": {DataType: aws.String("String"), StringValue: aws.String("marker-attribute")}},
	})
	if err != nil {
		t.Fatal(err)
	}
	snsCall(t, s, "CreateTopic", "Name", "orders")
	snsCall(t, s, "Subscribe", "TopicArn", testTopicARN, "Protocol", "https",
		"Endpoint", "https://user:marker-password@"+newWebhook(t).Listener.Addr().String())
	return *sent.MessageId
}

func markersBelow(t *testing.T, root string) []string {
	t.Helper()
	contents := strings.Join(slices.Collect(maps.Values(filesBelow(t, root))), "\n")
	return slices.DeleteFunc(slices.Clone(plaintextMarkers), func(marker string) bool { return !strings.Contains(contents, marker) })
}

func expectMarkerMessage(t *testing.T, s *served) {
	t.Helper()
	testenv.Contains(t, command(t, 0, "queue", "peek", "marker-queue", "--admin", s.Admin), "marker-body")
}

func TestOnlyEncryptedBackupsHideTheirContents(t *testing.T) {
	t.Parallel()
	for encrypt, want := range map[bool][]string{false: plaintextMarkers, true: nil} {
		data, scheduled, manual := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup")
		keys := masterKeyArgs(t, 0)
		s := serve(t, data, append(keys, fmt.Sprint("--encrypt=", encrypt))...)
		storeMarkers(t, s)
		send(t, s, createQueue(t, s, "large", nil), strings.Repeat("marker-body", 20_000)) // large enough to span several encrypted chunks
		if got := command(t, 0, "snapshot", "save", manual, "--admin", s.Admin); strings.HasSuffix(got, ", encrypted\n") != encrypt {
			t.Errorf("encrypt %v: got %q", encrypt, got)
		}
		s.stop()

		s = serve(t, data, append(keys, "--backup-every", "1h", "--backup-dir", scheduled)...) // without --encrypt
		createQueue(t, s, "marker-queue-2", nil)
		(&story{T: t}).await("a backup", func() bool { return strings.Contains(s.log.String(), "backup saved") })
		s.stop()
		for _, path := range []string{data, scheduled, manual} {
			if got := markersBelow(t, path); !slices.Equal(got, want) {
				t.Errorf("encrypt %v: got %q in %s, want %q", encrypt, got, path, want)
			}
		}
		for path := range filesBelow(t, scheduled) {
			testenv.Contains(t, command(t, 0, append([]string{"snapshot", "verify", path}, keys...)...), "queues with 2 messages")
		}
	}
}

func TestOfflineCommandsNeedTheMasterKey(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	data, file := filepath.Join(root, "data"), filepath.Join(root, "backup")
	s := serveEncrypted(t, data)
	createQueue(t, s, "in-the-snapshot", nil)
	command(t, 0, "snapshot", "save", file, "--admin", s.Admin)
	id := storeMarkers(t, s)
	s.stop()
	before := filesBelow(t, root)

	const missing = "needs master key " + fingerprint0 + ", but --master-key-file provides "
	wrong := masterKeyArgs(t, 1)
	testenv.Contains(t, failedStart(t, cluster.ExitIdentity, data), missing+"none")
	testenv.Contains(t, failedStart(t, cluster.ExitIdentity, data, append(wrong, "--encrypt")...), missing+fingerprint1)
	testenv.Contains(t, command(t, 0, "wal", "verify", data, "--json"), `"ok":true`, `"checksums_only":true`)
	commands := []struct {
		args []string
		want string
	}{
		{[]string{"wal", "verify", data}, "intact"},
		{[]string{"wal", "dump", data}, `"queue":"marker-queue","result":"ok"`},
		{[]string{"export", data}, "marker-body"},
		{[]string{"queue", "trace", id, "--data", data}, "marker-queue"},
		{[]string{"recover", data}, "already a single-node cluster"},
		{[]string{"snapshot", "verify", file}, "1 queues"},
		{[]string{"snapshot", "restore", file, "--data", filepath.Join(root, "restored")}, "Restored"},
	}
	for i, c := range commands {
		testenv.Contains(t, command(t, cmdutil.ExitNo, append(c.args, wrong...)...), missing+fingerprint1)
		if i > 0 {
			testenv.Contains(t, command(t, cmdutil.ExitNo, c.args...), missing+"none")
		}
	}
	if !maps.Equal(filesBelow(t, root), before) {
		t.Error("files were changed without the key")
	}
	for _, c := range commands {
		testenv.Contains(t, command(t, 0, append(c.args, masterKeyArgs(t, 1, 0)...)...), c.want)
	}
}

func TestEncryptRejectsAnUnencryptedDirectory(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	testenv.Contains(t, failedStart(t, cmdutil.ExitUsage, data, "--encrypt"), "--encrypt requires --master-key-file")
	testenv.Contains(t, command(t, cmdutil.ExitUsage, "snapshot", "restore", "backup", "--data", data, "--encrypt"), "--encrypt requires --master-key-file")
	serve(t, data).stop()
	before := filesBelow(t, data)
	testenv.Contains(t, failedStart(t, cluster.ExitIdentity, data, append(masterKeyArgs(t, 0), "--encrypt")...), "cannot be converted in place")
	if !maps.Equal(filesBelow(t, data), before) {
		t.Error("the directory was changed")
	}
}

func TestRestoredAndRecoveredDirectoriesAreEncrypted(t *testing.T) {
	dir, keys := t.TempDir(), masterKeyArgs(t, 0)
	path := func(name string) string { return filepath.Join(dir, name) }
	for name, s := range map[string]*served{"plain": serve(t, path("plain")), "encrypted": serveEncrypted(t, path("encrypted"))} {
		storeMarkers(t, s)
		command(t, 0, "snapshot", "save", path(name+".backup"), "--admin", s.Admin)
		s.stop()
	}
	t.Setenv("HOLDFAST_MASTER_KEY_FILE", keys[1])
	outputs := map[string]string{
		path("converted"):      command(t, 0, "snapshot", "restore", path("plain.backup"), "--data", path("converted"), "--encrypt"),
		path("restored"):       command(t, 0, "snapshot", "restore", path("encrypted.backup"), "--data", path("restored")),
		path("restored") + "/": command(t, 0, "recover", path("restored")),
	}
	clitest.WriteFile(t, filepath.Join(path("encrypted"), store.UnfinishedFile), "recover\n")
	outputs[path("encrypted")] = command(t, 0, "recover", path("encrypted"))
	for data, output := range outputs {
		args, err := printedArgs(t, output, "serve")
		if err != nil || !slices.Contains(args, "--encrypt") || !slices.Contains(args, keys[1]) {
			t.Fatalf("got %q, %v; want --encrypt and the key file", args, err)
		}
		s := serve(t, data, args[1:]...)
		expectMarkerMessage(t, s)
		s.stop()
		if got := markersBelow(t, data); len(got) > 0 {
			t.Errorf("got %q in %s", got, data)
		}
	}
}

func TestMasterKeyRotationOfAnEncryptedNode(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := serveEncrypted(t, data)
	storeMarkers(t, s)
	command(t, 0, "user", "add", "ann", "--admin", s.Admin)
	command(t, 0, "key", "add", "ann", "--admin", s.Admin)
	restart := func(awaited string, keys ...byte) {
		t.Helper()
		s.stop()
		s = serve(t, data, masterKeyArgs(t, keys...)...)
		(&story{T: t}).await(awaited, func() bool { return strings.Contains(s.log.String(), awaited) })
	}
	restart("node started", 1, 0)

	// The operator drops the old key before the secrets are re-encrypted. Restoring the original key file must still
	// work.
	restart("secrets are encrypted with master key "+fingerprint0, 1)
	restart("old master keys removed", 0)

	restart("node started", 1, 0)
	command(t, 0, "settings", "reseal", "--admin", s.Admin)
	restart("old master keys removed", 1)
	command(t, 0, "status", "--ready", "--admin", s.Admin)
	expectMarkerMessage(t, s)
	s.stop()
	testenv.Contains(t, failedStart(t, cluster.ExitIdentity, data, masterKeyArgs(t, 0)...), "needs master key "+fingerprint1)
}
