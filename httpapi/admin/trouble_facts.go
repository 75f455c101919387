package admin

import (
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// reportLife returns how long a report is cached. More queues make a report costlier, so it is cached for longer.
func reportLife(r *trouble.Report) time.Duration {
	const shortest, longest, perQueue = 2 * time.Second, 5 * time.Second, 500 * time.Microsecond
	queues, _ := r.Standings()
	return min(max(shortest, time.Duration(len(queues))*perQueue), longest)
}

// examination caches the latest trouble report. Its mutex also ensures that only one report is computed at a time.
type examination struct {
	mu     sync.Mutex
	report *trouble.Report
	facts  *trouble.Facts // the input of report
	at     sqs.Time
	ready  bool
}

func (e *examination) latest() (*trouble.Report, *trouble.Facts) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.report, e.facts
}

// examine returns a recent trouble report. If fresh is set, the report's computation began after this call did; callers
// that are waiting for the mutex share the next report.
func (s *server) examine(fresh bool) *trouble.Report {
	e, asked := &s.examination, s.Node.Now()
	e.mu.Lock()
	defer e.mu.Unlock()
	now := s.Node.Now()
	ready, _ := s.Node.Ready()
	if fresh && e.at <= asked || e.report == nil || ready != e.ready || now.Sub(e.at).Abs() >= reportLife(e.report) {
		e.facts = new(s.troubleFacts(now))
		e.report, e.at, e.ready = trouble.Examine(*e.facts, e.report), now, ready
	}
	return e.report
}

func (s *server) troubleFacts(now sqs.Time) trouble.Facts {
	facts, status := s.stateFacts(now), s.status()
	facts.Nodes, facts.Members = []trouble.Node{status.Facts()}, len(status.Members)
	facts.Encryption, facts.Identities = encryptionOf(status.Members), s.Node.Identities()
	facts.MasterKeys = each(status.MemberKeys, func(m MemberKeys) trouble.MemberKeys { return trouble.MemberKeys(m) })
	facts.SecretsEncrypted = status.Secrets.SealedUnder != ""
	facts.Problems = append(facts.Problems, largeAccounts(s.Node)...)
	facts.Nodes[0].PlainAdminPort = s.isUnencrypted()
	return facts
}

// stateFacts collects the input for the trouble rules about queues, topics and other service resources.
func (s *server) stateFacts(now sqs.Time) trouble.Facts {
	settings := s.Node.Settings()
	facts := trouble.Facts{
		Now: now, ClusterID: settings.ClusterID, PublicURL: settings.PublicURL, Region: settings.Region, Partition: settings.Partition, StateVersion: settings.Version,
		AccessEnforced: settings.Access == raftfsm.PoliciesEnforce, PoliciesEnforced: settings.QueuePolicies == raftfsm.PoliciesEnforce,
	}
	for _, part := range s.parts {
		if part.Facts != nil {
			part.Facts(&facts)
		}
	}
	if viewer, ok := s.Node.(stateViewer); ok {
		var ledger loss.Ledger
		var backlogs []target.Backlog
		viewer.View(func(v raftfsm.View) { ledger, backlogs = v.Losses(), v.Topics().Backlogs() })
		facts.Problems = append(facts.Problems, backlogProblems(backlogs, now)...)
		facts.Drops = ledger.Recent(s.Node.Now()) // Recent sorts, so it runs outside View to avoid blocking apply
	}
	return facts
}

// Facts converts the status into the input for the trouble rules about nodes.
func (s *Status) Facts() trouble.Node {
	n := trouble.Node{
		Name: s.Node, Alone: len(s.Members) == 1, Ready: s.Ready, Reasons: s.Reasons, SendsHeld: s.SendsHeld, DiskFree: s.Disk.FreeBytes, DiskReserve: s.Disk.ReserveBytes,
		ResourceErrors: s.ResourceErrors, LastUnsentSMS: sqs.Time(s.LastUnsentSMSMS), DamagedFiles: s.Disk.DamagedFiles, Damage: s.Disk.Damage,
		NearCapacity: s.NearCapacity,
		Stranded:     s.isStranded(),
	}
	if b := s.Backup; b != nil {
		waited := s.UptimeMS
		if b.File != "" {
			waited = min(waited, b.AgeMS)
		}
		n.Backups = &trouble.Backups{
			Every: time.Duration(b.EveryMS) * time.Millisecond, Waited: time.Duration(waited) * time.Millisecond, Error: b.Error,
		}
	}
	for _, m := range s.Members {
		if s.Role == "removed" || s.IsSuperseded() {
			break // the node has stopped pinging, and must not advise replacing the standby that superseded it
		}
		if m.SigningPercent > 0 {
			n.Signing = append(n.Signing, trouble.SigningMember{Name: m.Name, Percent: m.SigningPercent})
		}
		if m.Standby && s.Ready { // without a leader, a node cannot tell whether anything was written
			n.Standbys = append(n.Standbys, trouble.Standby{Name: m.Name, Lag: time.Duration(m.StandbyLagMS) * time.Millisecond})
		}
		if !m.Up {
			n.Down = append(n.Down, trouble.DownMember{
				Name: m.Name, Reason: m.Reason, Silence: time.Duration(m.LastContactMS) * time.Millisecond, Standby: m.Standby,
			})
		} else if m.BehindMS > 0 && !m.Standby {
			n.Lagging = append(n.Lagging, trouble.LaggingMember{Name: m.Name, Entries: m.LagEntries, For: time.Duration(m.BehindMS) * time.Millisecond})
		}
	}
	for _, m := range s.MemberKeys {
		if m.FileError != "" {
			n.UnusableKeyFiles = append(n.UnusableKeyFiles, trouble.MemberKeys(m))
		}
	}
	for _, c := range s.Certificates {
		if c.State == CertificateExpiring || c.State == CertificateExpired {
			n.Certificates = append(n.Certificates, trouble.Certificate{Name: c.Name, NotAfter: c.NotAfter, Expired: c.State == CertificateExpired})
		}
	}
	return n
}

// isStranded reports whether only non-voters are up, as seen from this node.
func (s *Status) isStranded() bool {
	isUp := func(suffrage string) bool {
		return slices.ContainsFunc(s.Members, func(m Member) bool { return m.Up && m.Suffrage == suffrage })
	}
	return isUp("nonvoter") && !isUp("voter")
}
