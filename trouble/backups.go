package trouble

import (
	"fmt"
	"time"
)

// backupGrace is how much longer than two intervals a backup may take to appear.
const backupGrace = 10 * time.Minute

// examineBackups also finds an attempt that hangs, and so reports no error.
func (r *Report) examineBackups(node string, b *Backups) {
	var text string
	switch {
	case b.Error != "":
		text = "The node's last scheduled backup failed: " + b.Error + "."
	case b.Waited > 2*b.Every+backupGrace:
		text = fmt.Sprintf("The node has not completed a backup for %s, although backups are scheduled every %v.", span(b.Waited), b.Every)
	default:
		return
	}
	r.seen(backupFailing, nodeSubject(node), "", func(shell) (string, string) {
		return text + " Check that the --backup-dir directory is mounted, is writable and has free space.", ""
	})
}
