package manual_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestBackupPage(t *testing.T) {
	p := open(t, "backup.md")
	p.Run("--backup-every")
	old := p.Server("n1")
	old.AwaitReady()
	p.Await("the first backup", func() bool { return strings.Contains(old.Output(), "backup saved") })
	testenv.Contains(t, p.Shell("holdfast status"), "ago, every 1h")
	testenv.Contains(t, p.Shell("holdfast snapshot verify /mnt/backups/holdfast-*-n1-*Z.backup"), "\nok")

	p.Shell("holdfast settings set purge-wait 17s")
	testenv.Contains(t, p.Run("snapshot save"), "saved today.backup", "\nok")
	testenv.Contains(t, p.Run("snapshot restore"), "Start the new cluster")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Run("topic resume"), "0 resumed")
	testenv.Contains(t, p.Shell("holdfast settings get --admin 127.0.0.1:5567"), "17s", p.Address("127.0.0.1:5566"))
	old.Kill()
	p.Server("n1").Kill()

	recoverFromQuorumLoss(t, p)
	testenv.Contains(t, p.RunExit("--expect-data", 7), p.Path("/mnt/not-mounted"))
}
