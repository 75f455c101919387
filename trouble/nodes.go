package trouble

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"holdfast.internal/sqs"
)

// maxMemberLag is how long a member may be missing a log entry before it is reported as lagging.
const maxMemberLag = time.Minute

func (r *Report) examineNodes() {
	r.examineLagging()
	r.examineStandbys()
	r.examineSigning()
	down, unusable := map[string]bool{}, map[string]bool{}
	for _, n := range r.facts.Nodes {
		r.examineNode(n)
		r.examineCapacity(n)
		r.examineUnsentSMS(n)
		r.examineResources(n)
		r.examineAdminPort(n)
		if n.Backups != nil {
			r.examineBackups(n.Name, n.Backups)
		}
		for _, c := range n.Certificates {
			r.noteCertificate(n.Name, c)
		}
		for _, m := range n.UnusableKeyFiles {
			if !unusable[m.Name] {
				unusable[m.Name] = true
				r.noteUnusableKeyFile(m)
			}
		}
		for _, m := range n.Down {
			if !down[m.Name] {
				down[m.Name] = true
				r.noteDownMember(n, m)
			}
		}
	}
}

func nodeSubject(name string) Subject { return Subject{Type: NodeSubject, Name: name} }

func (r *Report) examineNode(n Node) {
	subject := nodeSubject(n.Name)
	if !n.Ready {
		r.seen(notReady, subject, "", func(sh shell) (string, string) {
			return "The node is not ready: " + strings.Join(n.Reasons, "; ") + ".", sh.holdfast("status")
		})
	}
	if n.DamagedFiles > 0 {
		r.seen(dataDamaged, subject, "", func(sh shell) (string, string) {
			advice := "The node repairs it as soon as a member with an intact copy is up, so start any member that is down. " +
				"Check the disk, unless the node received these files from a damaged leader."
			if n.Alone {
				advice = "There is no other member with a copy. Messages whose bodies are damaged are dropped when they are received, " +
					"which ends this finding. Check the disk. If a file cannot be read, the node would not start again: export the messages " +
					"before you stop it, and import them into a new node."
			}
			return fmt.Sprintf("The data directory is damaged (files: %d): %s. %s", n.DamagedFiles, n.Damage, advice), sh.holdfast("status")
		})
	}
	if len(n.SendsHeld) > 0 {
		r.seen(sendsHeld, subject, "", func(sh shell) (string, string) {
			return fmt.Sprintf("The node is throttling sends because it has reached a limit (%s). "+
				"Fan-outs, schedules and the failure records of functions may be waiting too. "+
				"Receives and deletes still work. Consume messages to free capacity, or delete the definitions that another finding names.",
				strings.Join(n.SendsHeld, " and ")), sh.holdfast("queue", "list")
		})
	}
	if n.DiskFree-n.DiskReserve < n.DiskReserve {
		r.seen(diskLow, subject, "", func(sh shell) (string, string) {
			return fmt.Sprintf("The disk has %d MiB free, and sends are throttled below %d MiB. Free disk space, or consume the largest backlogs.",
				n.DiskFree>>20, n.DiskReserve>>20), sh.holdfast("queue", "list")
		})
	}
}

func (r *Report) examineLagging() {
	reported := map[string]bool{}
	for _, n := range r.facts.Nodes {
		for _, m := range n.Lagging {
			if m.For < maxMemberLag || reported[m.Name] {
				continue
			}
			reported[m.Name] = true
			r.began(memberBehind, nodeSubject(m.Name), r.facts.Now.Add(-m.For), func(sh shell) (string, string) {
				return fmt.Sprintf("The node is up, but has not caught up with %s, and is %d entries behind. That is normal while it receives "+
					"a large snapshot. Otherwise, check its log and the leader's. Do not restart any other node meanwhile.",
					n.Name, m.Entries), sh.holdfast("member", "list")
			})
		}
	}
}

// maxStandbyLag is the lag above which a standby is reported.
const maxStandbyLag = 30 * time.Second

func (r *Report) examineStandbys() {
	reported := map[string]bool{}
	for _, n := range r.facts.Nodes {
		for _, s := range n.Standbys {
			if s.Lag <= maxStandbyLag || reported[s.Name] {
				continue
			}
			reported[s.Name] = true
			r.seen(standbyLagging, nodeSubject(s.Name), "", func(sh shell) (string, string) {
				return fmt.Sprintf("A failover to this standby would lose up to the last %s of writes. That is normal while it receives "+
					"its first snapshot. Otherwise, check that it is up, and that its disk and the link to its site keep up with the writes.",
					span(s.Lag)), sh.holdfast("member", "list")
			})
		}
	}
}

// highSigningPercent is the share of a node's CPU capacity from which signing is reported.
const highSigningPercent = 25

func (r *Report) examineSigning() {
	reported := map[string]bool{}
	for _, n := range r.facts.Nodes {
		for _, m := range n.Signing {
			if m.Percent < highSigningPercent || reported[m.Name] {
				continue
			}
			reported[m.Name] = true
			// There is no command, because only the operator knows whether a consumer verifies signatures.
			r.seen(signingLoad, nodeSubject(m.Name), "", func(shell) (string, string) {
				return fmt.Sprintf("Signing SNS messages takes %d%% of the node's CPU capacity, which limits the throughput of topics. "+
					"Subscriptions with RawMessageDelivery=true need no signatures. If no consumer of any queue verifies them, "+
					"run holdfast settings set sns-queue-signatures off, which keeps the envelope and needs state version 6. "+
					"That setting does not apply to HTTP endpoints and functions. Neither remedy affects messages that are already in a queue.", m.Percent), ""
			})
		}
	}
}

func (r *Report) noteDownMember(witness Node, m DownMember) {
	advice := "If its data is lost, replace the node. "
	switch {
	case m.Standby:
		advice += "It is a standby, so the quorum is not affected, but a failover would lose the writes that it misses."
	case witness.Stranded:
		advice = "If the primary site is lost, fail over: see docs/standby.md."
	default:
		advice += "Do not restart any other node until this one is back."
	}
	w := func(sh shell) (string, string) {
		return fmt.Sprintf("The node is unreachable from %s: %s. Restart it with its data directory, or fix the network. %s",
			witness.Name, cmp.Or(m.Reason, "the cause is unknown"), advice), sh.holdfast("member", "list")
	}
	if m.Silence == 0 {
		r.seen(memberDown, nodeSubject(m.Name), "", w)
		return
	}
	r.began(memberDown, nodeSubject(m.Name), r.facts.Now.Add(-m.Silence), w)
}

func (r *Report) noteCertificate(node string, c Certificate) {
	w := func(shell) (string, string) {
		verb := "expires"
		if c.Expired {
			verb = "expired"
		}
		text := fmt.Sprintf("The node's %s certificate %s at %s. ", c.Name, verb, c.NotAfter.UTC().Format(time.RFC3339))
		const renew = "Renew the certificate on the host that has the CA key, and distribute the new file."
		switch c.Name {
		case "peer":
			return text + renew, CommandLine("holdfast", "cert", "renew", node)
		case "peer-ca":
			return text + renew, "holdfast cert renew ca"
		case "admin":
			return text + "Replace the --admin-tls-cert file.", ""
		}
		return text + "Replace the --tls-cert file.", ""
	}
	if c.Expired {
		r.began(certificateExpired, nodeSubject(node), sqs.Time(c.NotAfter.UnixMilli()), w)
		return
	}
	r.seen(certificateExpiring, nodeSubject(node), c.Name, w)
}

// examineAdminPort reports an admin port without TLS. This is only advice, since the network may be private or a VPN.
func (r *Report) examineAdminPort(n Node) {
	if !n.PlainAdminPort {
		return
	}
	r.seen(adminPortUnencrypted, nodeSubject(n.Name), "", func(shell) (string, string) {
		return "The admin port serves plain HTTP on a non-loopback address, so tokens, new secret keys, messages and backups cross the network " +
			"unencrypted. Start the node with --admin-tls-cert and --admin-tls-key. If a proxy terminates TLS for this port, " +
			"list the proxy in --trusted-proxy and set console-url to its https:// URL.", ""
	})
}

// backupGrace is added to twice the backup interval to get the time after which a backup is reported as overdue.
const backupGrace = 10 * time.Minute

// examineBackups reports a failed or overdue backup. The overdue check catches attempts that hang without an error.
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

// examineResources reports errors from applying a node's resources file.
func (r *Report) examineResources(n Node) {
	if len(n.ResourceErrors) == 0 {
		return
	}
	r.seen(resourceRejected, nodeSubject(n.Name), "", func(shell) (string, string) {
		text := fmt.Sprintf("The node could not apply its resources file (%s).", n.ResourceErrors[0])
		if len(n.ResourceErrors) > 1 {
			text += " The node's log lists the lines of further errors."
		}
		return text + " Fix the file or the cause; the node rereads the file and retries at least every 30 seconds.", ""
	})
}
