package cli

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/queuecmd"
)

var recordBackup = flag.String("record-backup", "", "copy the backup of TestSnapshotRestore to this file, for cluster/backup/testdata")

func TestSnapshotRestore(t *testing.T) {
	t.Parallel()
	tellStories(t, serveStories(t), map[string]func(*story){"hooks": testRestoredCopy})
}

func testRestoredCopy(s *story) {
	t, old := s.T, s.broker
	queue := createQueue(t, old, "work", map[string]string{"VisibilityTimeout": "600"})
	send(t, old, queue, "in flight")
	handle := receive(t, old, queue, 1)[0].ReceiptHandle
	send(t, old, queue, "waiting")
	const archive = testTopicARN + ".fifo"
	createTopic(t, s.sns, "orders.fifo", map[string]string{"FifoTopic": "true", "ArchivePolicy": `{"MessageRetentionPeriod":30}`})
	snsCall(t, old, "Publish", "TopicArn", archive, "Message", "archived", "MessageGroupId", "g", "MessageDeduplicationId", "1")

	// Block the old cluster's delivery attempt, so that the delivery is still pending in the backup and any later call
	// must come from the restored cluster.
	hook, arn := s.confirmedWebhook()
	release := make(chan struct{})
	defer close(release)
	hook.handle(func(http.ResponseWriter, *http.Request) { <-release })
	s.publish("undelivered")
	next(s, hook.posts)
	hook.respond(http.StatusOK, "")

	file, data := filepath.Join(t.TempDir(), "a backup"), filepath.Join(t.TempDir(), "new", "my data")
	command(t, 0, "snapshot", "save", file, "--admin", old.Admin)
	if *recordBackup != "" {
		command(t, 0, "snapshot", "save", *recordBackup, "--admin", old.Admin)
	}
	send(t, old, queue, "too late")
	s.contains(command(t, 0, "snapshot", "verify", file), "2 queues with 2 messages; 2 topics with 1 subscriptions, 1 pending deliveries and 1 archived")
	s.contains(command(t, 0, "snapshot", "restore", file, "--data", data+"/"), "--data '"+data+"/'", "topic resume --all",
		"tokens that were revoked after 20")
	command(t, 0, "wal", "verify", data)
	s.equal("exit of a first run", serve(t, data).stop(), 0)

	restored := serve(t, data)
	c := &story{T: t, broker: restored, name: s.name, topic: s.topic}
	if id := decode[admin.Status](s, c.look("/status")).ClusterID; strings.Contains(s.look("/status"), id) {
		t.Errorf("both have cluster id %q", id)
	}
	_, err := restored.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: handle})
	s.must(err)
	s.equal("in flight in the copy", getAttributes(t, restored, queue)["ApproximateNumberOfMessagesNotVisible"], "0")
	s.equal("in flight in the old cluster", getAttributes(t, old, queue)["ApproximateNumberOfMessagesNotVisible"], "1")
	if got := receive(t, restored, queue, 10); len(got) != 1 || *got[0].Body != "waiting" {
		t.Errorf("got %d messages, want the one that waited", len(got))
	}

	archives := decode[[]admin.Topic](s, command(t, 0, "topic", "archives", "--json", "--admin", restored.Admin))
	snsCall(t, restored, "Subscribe", "TopicArn", archive, "Protocol", "sqs", "Endpoint", testQueueARN("work"), "Attributes.entry.1.key", "ReplayPolicy",
		"Attributes.entry.1.value", fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q}`, queuecmd.ReplayPoint(archives[0].Archive.OldestMS)))
	s.await("the replay", func() bool {
		got := receive(t, restored, queue, 1)
		return len(got) == 1 && strings.Contains(*got[0].Body, "archived")
	})

	s.equal("paused", c.subscription(arn).Paused, true)
	s.equal("calls before the resume", len(hook.posts), 0)
	s.equal("resume", command(t, 0, "topic", "resume", "--all", "--admin", restored.Admin), "1 resumed\n")
	s.equal("delivered", next(s, hook.posts).envelope.Message, "undelivered")
}

func TestSnapshotRefusals(t *testing.T) {
	s := serve(t, t.TempDir())
	t.Chdir(t.TempDir())
	clitest.WriteFile(t, "notes", "mine")
	for range 2 {
		command(t, 0, "snapshot", "save", "good", "--admin", s.Admin)
	}
	for _, tt := range []struct {
		line string
		code int
		want string
	}{
		{"snapshot save notes --admin " + s.Admin, cmdutil.ExitNo, "notes already exists and will not be overwritten"},
		{"snapshot save . --admin " + s.Admin, cmdutil.ExitNo, "specify a regular file"},
		{"snapshot save - --admin " + s.Admin, cmdutil.ExitUsage, "expected a file name"},
		{"snapshot save missing/file --admin " + s.Admin, cmdutil.ExitNo, "directory missing: no such file"},
		{"snapshot save file --admin " + s.API, cmdutil.ExitNo, "nothing saved"},
		{"snapshot verify notes", cmdutil.ExitNo, "not a Holdfast backup"},
		{"snapshot restore notes --data new", cmdutil.ExitNo, "not a Holdfast backup"},
		{"snapshot restore good", cmdutil.ExitUsage, "--data"},
		{"snapshot restore good --data new --node a/b", cmdutil.ExitUsage, "--node"},
		{"snapshot restore good --data " + s.data, cmdutil.ExitNo, "never overwrites"},
		{"topic resume --admin " + s.Admin, cmdutil.ExitUsage, "or --all"},
		{"serve --print-config --backup-every 1h", cmdutil.ExitUsage, "must be set together"},
		{"serve --print-config --backup-dir b", cmdutil.ExitUsage, "must be set together"},
		{"serve --print-config --backup-dir b --backup-every 1ms", cmdutil.ExitUsage, "at least 1s"},
		{"serve --print-config --backup-keep 0", cmdutil.ExitUsage, "at least 1"},
	} {
		if got := command(t, tt.code, strings.Fields(tt.line)...); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q in it", tt.line, got, tt.want)
		}
	}
	if left, err := os.ReadDir("."); err != nil || len(left) != 2 {
		t.Errorf("got %v, %v; want good and notes only", left, err)
	}
}

func TestBackupScheduleIsShown(t *testing.T) {
	t.Parallel()
	data, dir := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	start := func(until string) *story {
		s := &story{T: t, broker: serve(t, data, "--backup-every", "1h", "--backup-dir", dir)}
		s.await(until, func() bool { return strings.Contains(command(t, 0, "status", "--admin", s.broker.Admin), until) })
		return s
	}
	clitest.WriteFile(t, dir, "in the way")
	s := start("the last backup of n1 failed: mkdir")
	s.contains(s.look("/metrics"), "holdfast_backup_age_seconds +Inf", "holdfast_backup_failures_total 1")
	s.broker.stop()

	s.must(os.Remove(dir))
	start("ago, every 1h").broker.stop()
	s = start("ago, every 1h")
	s.equal("saved again after a restart", strings.Contains(s.broker.log.String(), "backup saved"), false)
	s.equal("age is unknown", strings.Contains(s.look("/metrics"), "holdfast_backup_age_seconds +Inf"), false)
}
