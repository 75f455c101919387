package trouble

import (
	"fmt"
	"strings"
)

const notEncryptedText = "KmsMasterKeyId is set, but it has no effect, and messages are not encrypted on all nodes. " +
	"To encrypt them, run the nodes with --encrypt. The command removes the misleading attribute."

// Encryption lists the members that do and do not encrypt their data. A member that never responded is in neither list.
type Encryption struct{ Encrypted, Unencrypted []string }

// Covers reports whether every member is known to be encrypted, given the number of members in the cluster.
func (e Encryption) Covers(members int) bool { return members > 0 && len(e.Encrypted) == members }

func (r *Report) allEncrypted() bool { return r.facts.Encryption.Covers(r.facts.Members) }

func (r *Report) examineEncryption() {
	e := r.facts.Encryption
	if len(e.Encrypted) == 0 || len(e.Unencrypted) == 0 {
		return
	}
	r.seen(memberNotEncrypted, Subject{Type: ClusterSubject, Name: r.facts.ClusterID}, "", func(sh shell) (string, string) {
		return fmt.Sprintf("Messages are encrypted at rest on %s, but not on %s. "+
			"Replace the unencrypted members, one at a time, with empty nodes that run with --encrypt. Then erase their disks and backups.",
			strings.Join(e.Encrypted, ", "), strings.Join(e.Unencrypted, ", ")), sh.holdfast("member", "list")
	})
}
