package cluster

import (
	"context"
	"sync"

	"holdfast.internal/cluster/peer"
)

// Report is another member's description of itself for operators.
type Report struct {
	Name  string
	Ready bool   // the member is ready and not draining
	Body  []byte // output of the member's reporter; empty after a timeout or from an older release
}

// SetReporter sets the function that produces this node's Report.Body. The bytes are opaque to this package.
func (n *Node) SetReporter(report func() []byte) { n.reporter.Store(&report) }

// Reports concurrently fetches a Report from each other member that is up.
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
			reports[i].Body, _ = n.port.Call(ctx, n.members.locate(s), peer.MethodReport, nil) // the ping loop reports failures
		})
	}
	asked.Wait()
	return reports
}

func (n *Node) handleReport(context.Context, string, []byte) []byte {
	if report := n.reporter.Load(); report != nil {
		return (*report)()
	}
	return nil
}
