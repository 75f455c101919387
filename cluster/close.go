package cluster

import (
	"errors"
	"sync"
	"time"
)

// Drain prepares for Close. Waiting long polls return empty immediately and new ones do not wait, tails end, and worker
// tasks are canceled. Commands are still accepted.
func (n *Node) Drain() {
	n.draining.Store(true)
	n.tasks.Drain()
	n.line.Drain()
	if n.gateway != nil {
		n.gateway.drain()
	}
	n.tails.Drain(ErrNoLeader)
}

// closeTimeout bounds Close, which would otherwise wait for a snapshot in progress or for a hung disk.
const closeTimeout = 1800 * time.Millisecond

// Close drains the node, completes the requests in flight and closes the data directory, all within two seconds. If it
// fails, the process must exit, because the node may still be writing. The node cannot be used afterward.
func (n *Node) Close() error {
	n.closing.Do(func() {
		n.Drain()
		ended := make(chan error, 1)
		go func() { ended <- n.end() }()
		select {
		case n.closed = <-ended:
		case <-time.After(closeTimeout):
			n.closed = errors.New("close node: a write is still in progress")
		}
	})
	return n.closed
}

func (n *Node) end() error {
	// Worker tasks record their results in parallel with the leadership transfer: closeTimeout is too short for both in
	// turn.
	var tasks sync.WaitGroup
	tasks.Go(func() { n.tasks.Wait(handOverTimeout) })
	n.stores.Stop()
	n.handOver()
	tasks.Wait()
	err := n.group.close(n.cutOff)
	n.stop()
	err = errors.Join(err, n.closePort())
	n.loops.Wait()
	n.metricStore.Save() // saves the current minute's custom metrics, whose log entries a snapshot may have replaced
	return errors.Join(err, n.stores.Close())
}

// handOver transfers leadership before the node stops.
func (n *Node) handOver() {
	if !n.members.isOnlyVoter() && n.group.leading.Load() {
		n.group.handOver(n.members.successor)
	}
}

// cutOff closes all peer connections and prevents new ones.
func (n *Node) cutOff() {
	if n.port != nil {
		_ = n.port.Abort()
	}
}

func (n *Node) closePort() error {
	if n.port == nil {
		return nil
	}
	return n.port.Close()
}

// fatal exits the process. It closes the peer connections first so that other members notice at once: the kernel would
// keep the connections open for as long as a thread hangs in fsync.
func (n *Node) fatal(code int, err error) {
	if n.port != nil {
		_ = n.port.Abort()
	}
	n.dying.Do(func() { n.config.Fatal(code, err) })
}
