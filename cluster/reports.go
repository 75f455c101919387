package cluster

import (
	"context"
	"sync"

	"holdfast.internal/cluster/peer"
)

// Report is what another member tells operators of itself.
type Report struct {
	Name  string
	Ready bool   // and not about to stop
	Body  []byte // of its reporter; empty if it is late, or its program too old for the question
}

// SetReporter says what this node tells the members that ask. It means nothing to the cluster.
func (n *Node) SetReporter(report func() []byte) { n.reporter.Store(&report) }

// Reports asks all other members that are up, at once.
func (n *Node) Reports(ctx context.Context) []Report {
	if n.port == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	others := n.members.roster().without(n.config.NodeName).where(func(s seat) bool { return n.members.isUp(s.Name) })
	reports := make([]Report, len(others))
	committing := n.commitStall() == ""
	var asked sync.WaitGroup
	for i, s := range others {
		said, _ := n.members.newest(s.Name)
		reports[i] = Report{Name: s.Name, Ready: committing && said.Ready && !said.Draining}
		asked.Go(func() {
			reports[i].Body, _ = n.port.Call(ctx, n.members.locate(s), peer.MethodReport, nil) // the pings tell of a silence
		})
	}
	asked.Wait()
	return reports
}

// handleReport is the peer.Handler of Reports.
func (n *Node) handleReport(context.Context, string, []byte) []byte {
	if report := n.reporter.Load(); report != nil {
		return (*report)()
	}
	return nil
}
