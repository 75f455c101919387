package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
)

const statusTimeout = 5 * time.Second

// StatusCommand is the command holdfast status.
type StatusCommand struct {
	cmdutil.JSONFlag
	Admin []string `default:"http://127.0.0.1:4567" placeholder:"URL" help:"Admin ports of the nodes to show (default: ${default})."`
	Ready bool     `help:"Health check: print nothing, and exit with 0 only if all listed nodes are ready."`
}

// NodeStatus holds the status that one admin port returned, or the error from querying it.
type NodeStatus struct {
	Admin string `json:"admin"`
	// Node is the name of a node that did not respond, if it can be inferred from the other nodes' member lists.
	Node   string        `json:"node,omitempty"`
	Error  string        `json:"error,omitempty"`
	Status *admin.Status `json:"status,omitempty"`

	refused bool // the node responded with an error, as opposed to being unreachable
}

// Run succeeds only if every node is reachable and ready, and no certificate has expired. With --ready it ignores
// certificates, as /health/ready does.
func (c *StatusCommand) Run(out *cmdutil.Console) error {
	nodes := make([]NodeStatus, len(c.Admin))
	ready := true
	for i, address := range c.Admin {
		nodes[i].Admin = adminclient.URL(address)
		var status admin.Status
		if err := adminclient.Call(out.Ctx, http.MethodGet, nodes[i].Admin+"/status", nil, statusTimeout, &status); err != nil {
			nodes[i].Error = silence(err)
			_, nodes[i].refused = errors.AsType[*adminclient.StatusError](err)
			ready = false
			continue
		}
		nodes[i].Status = &status
		ready = ready && status.Ready
	}
	if c.Ready {
		if ready {
			return nil
		}
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
	}
	nameSilent(nodes)
	if err := c.write(out.Ctx, out.Stdout, nodes); err != nil {
		return err
	}
	if !ready || slices.ContainsFunc(nodes, hasExpiredCertificate) {
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
	}
	return nil
}

// write prints the status table or, with --json, a single node's response as is or a list for several nodes.
func (c *StatusCommand) write(ctx context.Context, w io.Writer, nodes []NodeStatus) error {
	switch {
	case !c.JSON:
		if err := writeStatusTable(w, nodes); err != nil {
			return err
		}
		_, err := io.WriteString(w, statusFindings(ctx, nodes))
		return err
	case len(nodes) == 1 && nodes[0].Status != nil:
		return cmdutil.WriteJSON(w, nodes[0].Status)
	default:
		return cmdutil.WriteJSON(w, nodes)
	}
}

// silence describes why a node did not respond. It omits the address, which the caller prints before the text.
func silence(err error) string {
	if errors.Is(err, adminclient.ErrSilent) {
		return adminclient.ErrSilent.Error()
	}
	if attempt, ok := errors.AsType[*url.Error](err); ok {
		err = attempt.Err
	}
	return err.Error()
}

// nameSilent infers the names of the nodes that did not respond from the member lists of those that did. See silentNode
// for how an admin address is matched to a member.
func nameSilent(nodes []NodeStatus) {
	silent := map[string]string{} // unresponsive member's name to the host of its peer address
	for _, n := range nodes {
		if n.Status == nil {
			continue
		}
		for _, m := range n.Status.Members {
			silent[m.Name], _, _ = net.SplitHostPort(m.Peer)
		}
	}
	for _, n := range nodes {
		if n.Status != nil {
			delete(silent, n.Status.Node)
		}
	}
	for i := range nodes {
		if nodes[i].Status == nil {
			nodes[i].Node = silentNode(nodes[i].Admin, silent)
		}
	}
}

// silentNode returns the name of the unresponsive member that owns adminURL: the only one whose peer address is on the
// same host, or else the only one overall. It returns "" if that is ambiguous.
func silentNode(adminURL string, silent map[string]string) string {
	host := ""
	if u, err := url.Parse(adminURL); err == nil {
		host = u.Hostname()
	}
	var all, onHost []string
	for name, peerHost := range silent {
		all = append(all, name)
		if peerHost == host {
			onHost = append(onHost, name)
		}
	}
	switch {
	case len(onHost) == 1:
		return onHost[0]
	case len(all) == 1:
		return all[0]
	}
	return ""
}

// heading returns the node's column heading: its name if known, else its admin address.
func (n NodeStatus) heading() string {
	if n.Status != nil {
		return n.Status.Node
	}
	_, place, _ := strings.Cut(n.Admin, "://")
	return cmp.Or(n.Node, place)
}

// statusRows defines the rows of the status table, which has one column per node.
var statusRows = []struct {
	name string
	of   func(s *admin.Status) string
}{
	{"version", func(s *admin.Status) string { return s.Version }},
	{"cluster", func(s *admin.Status) string { return cmp.Or(s.ClusterID, "none yet") }},
	{"supersedes", func(s *admin.Status) string { return strings.Join(s.Supersedes, ", ") }},
	{"uptime", func(s *admin.Status) string {
		return (time.Duration(s.UptimeMS) * time.Millisecond).Round(time.Second).String()
	}},
	{"ready", func(s *admin.Status) string {
		if s.Ready {
			return "yes"
		}
		return "no"
	}},
	{"role", func(s *admin.Status) string { return s.Role }},
	{"leader", func(s *admin.Status) string { return cmp.Or(s.Leader, "none known") }},
	{"members", func(s *admin.Status) string { return membersText(s.Members) }},
	{"term", func(s *admin.Status) string { return fmt.Sprint(s.Term) }},
	{"applied", ofGroup(func(g *admin.Group) string { return fmt.Sprint(g.Applied) })},
	{"committed", ofGroup(func(g *admin.Group) string { return fmt.Sprint(g.Commit) })},
	{"snapshot at", ofGroup(func(g *admin.Group) string { return fmt.Sprint(g.Snapshot) })},
	{"log", ofGroup(func(g *admin.Group) string {
		if g.First == 0 {
			return "empty"
		}
		return fmt.Sprintf("%s, entries %d to %d", cmdutil.SizeText(g.LogBytes), g.First, g.Last)
	})},
	{"long polls", ofGroup(func(g *admin.Group) string { return fmt.Sprint(g.ParkedPolls) })},
	{"clock offset", func(s *admin.Status) string { return fmt.Sprintf("%+d ms", s.Time.WallOffsetMS) }},
	{"queues", func(s *admin.Status) string { return fmt.Sprint(s.Totals.Queues) }},
	{"messages", func(s *admin.Status) string {
		return fmt.Sprintf("%d visible, %d in flight, %d delayed", s.Totals.Visible, s.Totals.InFlight, s.Totals.Delayed)
	}},
	{"topics", func(s *admin.Status) string {
		return fmt.Sprintf("%d, with %d subscriptions", s.Totals.Topics, s.Totals.Subscriptions)
	}},
	{"pending deliveries", func(s *admin.Status) string {
		if s.Totals.JobsOldestDueMS == 0 {
			return fmt.Sprint(s.Totals.JobsWaiting)
		}
		return fmt.Sprintf("%d, oldest overdue by %v", s.Totals.JobsWaiting, time.Duration(s.Totals.JobsOldestDueMS)*time.Millisecond)
	}},
	{"disabled by errors", func(s *admin.Status) string {
		return fmt.Sprintf("%d queues, %d topics", s.Totals.Damaged, s.Totals.DamagedTopics)
	}},
	{"lost messages", func(s *admin.Status) string { return fmt.Sprint(s.Totals.Lost) }},
	{"dropped", droppedText},
	{"disk", func(s *admin.Status) string {
		return fmt.Sprintf("%s, %s free, reserve %s", s.Disk.State, cmdutil.SizeText(s.Disk.FreeBytes), cmdutil.SizeText(s.Disk.ReserveBytes))
	}},
	{"fsync", func(s *admin.Status) string {
		if s.Disk.FsyncP99US == 0 {
			return "none yet"
		}
		return fmt.Sprintf("p50 %s, p99 %s", boundText(s.Disk.FsyncP50US), boundText(s.Disk.FsyncP99US))
	}},
	{"memory", func(s *admin.Status) string {
		resident := "unknown"
		if s.Memory.RSSBytes > 0 {
			resident = cmdutil.SizeText(s.Memory.RSSBytes)
		}
		return fmt.Sprintf("RSS %s, heap %s, limit %s", resident, cmdutil.SizeText(s.Memory.HeapBytes), cmdutil.SizeText(s.Memory.LimitBytes))
	}},
	{"near limit", func(s *admin.Status) string { return strings.Join(s.NearLimit, ", ") }},
	{"encrypted", func(s *admin.Status) string { return cmdutil.YesNo(s.Encrypted) }},
	{"secrets", secretsText},
	{"backup", backupText},
	{"audit log", auditText},
	{"sends", func(s *admin.Status) string {
		if !s.Ready && len(s.SendsHeld) == 0 {
			return "not ready"
		}
		return sendsText(s.SendsHeld)
	}},
	{"certificates", func(s *admin.Status) string {
		var words []string
		for _, c := range s.Certificates {
			words = append(words, fmt.Sprintf("%s until %s", c.Name, c.NotAfter.Format(time.DateOnly)))
		}
		return strings.Join(words, ", ")
	}},
}

// staleIfSuperseded lists the rows that would mislead on a fenced node, which neither pings nor applies its log.
var staleIfSuperseded = []string{"members", "queues", "messages", "topics", "pending deliveries"}

// holdTexts describes each backpressure reason that a node can report in sends_held.
var holdTexts = map[string]string{
	"disk":   "free disk space is below the reserve",
	"memory": "the heap is above the memory limit",
	"bodies": "too many message bodies are waiting for a snapshot",
}

// droppedText formats the counts of dropped messages by cause.
func droppedText(s *admin.Status) string {
	var words []string
	for _, cause := range slices.Sorted(maps.Keys(s.Dropped)) {
		words = append(words, fmt.Sprintf("%d %s", s.Dropped[cause], cause))
	}
	return strings.Join(words, ", ")
}

// sendsText formats whether a node accepts sends or throttles them, given its backpressure reasons.
func sendsText(held []string) string {
	if len(held) == 0 {
		return "accepted"
	}
	return "throttled: " + strings.Join(held, ", ")
}

// holdText returns a sentence that explains why a node is throttling sends.
func holdText(s *admin.Status) string {
	words := make([]string, len(s.SendsHeld))
	for i, reason := range s.SendsHeld {
		words[i] = cmp.Or(holdTexts[reason], reason)
	}
	return fmt.Sprintf("%s is throttling sends (receives and deletes still work): %s", s.Node, strings.Join(words, ", "))
}

// boundText formats an upper bound on a latency, given in microseconds.
func boundText(us int64) string {
	if us < 1000 {
		return fmt.Sprintf("≤ %d us", us)
	}
	return fmt.Sprintf("≤ %g ms", float64(us)/1000)
}

// membersText formats a node's view of the members as one table cell, with the time since the last contact for members
// that are down or lagging.
func membersText(members []admin.Member) string {
	var words []string
	for _, m := range members {
		if m.Standby {
			m.Name += fmt.Sprintf(" (standby, lag %v)", standbyLag(m))
		} else if m.Suffrage == "nonvoter" {
			m.Name += " (nonvoter)"
		}
		age := time.Duration(m.LastContactMS) * time.Millisecond
		switch {
		case !m.Up && age == 0:
			words = append(words, m.Name+" down")
		case !m.Up:
			words = append(words, fmt.Sprintf("%s down for %v", m.Name, age.Round(time.Second)))
		case m.LagEntries > 0:
			words = append(words, fmt.Sprintf("%s %d entries behind %v ago", m.Name, m.LagEntries, age))
		default:
			words = append(words, m.Name)
		}
	}
	return strings.Join(words, ", ")
}

func standbyLag(m admin.Member) time.Duration {
	return time.Duration(m.StandbyLagMS) * time.Millisecond
}

func ofGroup(f func(*admin.Group) string) func(*admin.Status) string {
	return func(s *admin.Status) string {
		if len(s.Groups) == 0 {
			return ""
		}
		return f(&s.Groups[0])
	}
}

func writeStatusTable(w io.Writer, nodes []NodeStatus) error {
	if slices.ContainsFunc(nodes, func(n NodeStatus) bool { return n.Status != nil }) {
		if err := writeStatusRows(w, nodes); err != nil {
			return err
		}
	}
	for _, node := range nodes {
		switch {
		case node.refused:
			_, _ = fmt.Fprintf(w, "%s rejected the request at %s: %s\n", cmp.Or(node.Node, "a node"), node.Admin, node.Error)
		case node.Error != "":
			_, _ = fmt.Fprintf(w, "%s does not respond at %s: %s\n", cmp.Or(node.Node, "a node"), node.Admin, node.Error)
		case !node.Status.Ready:
			_, _ = fmt.Fprintf(w, "%s is not ready: %s\n", node.Status.Node, strings.Join(node.Status.Reasons, ", "))
		}
	}
	for _, node := range nodes {
		if node.Status != nil && len(node.Status.SendsHeld) > 0 {
			_, _ = fmt.Fprintln(w, holdText(node.Status))
		}
		if s := node.Status; s != nil && s.Backup != nil && s.Backup.Error != "" {
			_, _ = fmt.Fprintf(w, "the last backup of %s failed: %s\n", s.Node, s.Backup.Error)
		}
		if s := node.Status; s != nil && s.Audit != nil && s.Audit.Error != "" {
			_, _ = fmt.Fprintf(w, "the audit log of %s has stopped: %s\n", s.Node, s.Audit.Error)
		}
	}
	for _, line := range slices.Concat(silences(nodes), expiries(nodes)) {
		_, _ = fmt.Fprintln(w, line)
	}
	return nil
}

// silences returns lines that report which members do not respond to their peers, and why. Nodes that give the same
// reason for the same member share a line.
func silences(nodes []NodeStatus) (lines []string) {
	type silence struct{ of, reason string }
	told := map[silence][]string{} // names of the nodes that report each failure
	var all []silence
	for _, node := range nodes {
		if node.Status == nil {
			continue
		}
		for _, m := range node.Status.Members {
			s := silence{m.Name, m.Reason}
			if s.reason == "" {
				continue
			}
			if told[s] == nil {
				all = append(all, s)
			}
			told[s] = append(told[s], node.Status.Node)
		}
	}
	for _, s := range all {
		lines = append(lines, fmt.Sprintf("%s does not respond to %s: %s", s.of, strings.Join(told[s], ", "), s.reason))
	}
	return lines
}

func writeStatusRows(w io.Writer, nodes []NodeStatus) error {
	rows := []tableRow{{label: "node"}}
	for _, node := range nodes {
		rows[0].cells = append(rows[0].cells, node.heading())
	}
	for _, row := range statusRows {
		cells, blank := []string{}, true
		for _, node := range nodes {
			if node.Status == nil {
				cells = append(cells, "-")
				continue
			}
			cell := row.of(node.Status)
			if node.Status.IsSuperseded() && slices.Contains(staleIfSuperseded, row.name) {
				cell = ""
			}
			cells, blank = append(cells, cell), blank && cell == ""
		}
		if !blank {
			rows = append(rows, tableRow{row.name, cells})
		}
	}
	_, err := io.WriteString(w, fitTable(rows, outputWidth(w)))
	return err
}

// auditText formats a node's "audit log" cell of the status table.
func auditText(s *admin.Status) string {
	if s.Audit == nil {
		return ""
	}
	counts := fmt.Sprintf("%d written, %d lost", s.Audit.Written, s.Audit.Lost)
	if s.Audit.Error != "" {
		return "stopped: " + counts
	}
	return counts
}

// backupText formats a node's "backup" cell of the status table.
func backupText(s *admin.Status) string {
	b := s.Backup
	if b == nil {
		return ""
	}
	last := "none yet"
	if b.File != "" {
		last = fmt.Sprintf("%v ago", (time.Duration(b.AgeMS) * time.Millisecond).Round(time.Second))
	}
	return fmt.Sprintf("%s, every %v", last, time.Duration(b.EveryMS)*time.Millisecond)
}

func hasExpiredCertificate(n NodeStatus) bool {
	return n.Status != nil &&
		slices.ContainsFunc(n.Status.Certificates, func(c admin.Certificate) bool { return c.State == admin.CertificateExpired })
}

// expiries returns a warning line for each certificate that needs renewal.
func expiries(nodes []NodeStatus) (lines []string) {
	for _, n := range nodes {
		if n.Status == nil {
			continue
		}
		remedies := map[string]string{
			"peer":    "run holdfast cert renew " + n.Status.Node,
			"peer-ca": "run holdfast cert renew " + caName,
			"api":     "replace the --tls-cert file",
			"admin":   "replace the --admin-tls-cert file",
		}
		for _, c := range n.Status.Certificates {
			if text := servecmd.ExpiryText(c); text != "" {
				lines = append(lines, fmt.Sprintf("the %s certificate of %s %s: %s", c.Name, n.Status.Node, text, remedies[c.Name]))
			}
		}
	}
	return lines
}

// secretsText formats a node's "secrets" cell of the status table, or returns "" if the node does not report on them.
func secretsText(status *admin.Status) string {
	s := status.Secrets
	if s.State == "" {
		return ""
	}
	text := "unencrypted"
	if s.SealedUnder != "" {
		text = "encrypted with master key " + s.SealedUnder
	}
	switch {
	case len(s.MasterKeys) == 0:
		text += ", no master key"
	case s.MasterKeys[0] != s.SealedUnder:
		text += ", not yet re-encrypted with " + s.MasterKeys[0]
	}
	return text
}
