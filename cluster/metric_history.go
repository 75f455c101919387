package cluster

import (
	"context"
	"path/filepath"
	"sync"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
)

// metricHistoryFile is the name of the metric history file in the data directory.
const metricHistoryFile = "metric-history"

// MetricStore returns the history of the metrics of Config.Metrics, as this node has recorded them.
func (n *Node) MetricStore() *metricstore.Store { return n.metricStore }

// AwaitMinute waits until this node has finished recording a minute later than after, and returns the newest finished
// minute. It returns false if ctx ends first.
func (n *Node) AwaitMinute(ctx context.Context, after metricstore.Minute) (metricstore.Minute, bool) {
	return n.recorder.Load().AwaitMinute(ctx, after)
}

// SetMetricReader supplies the data of a source in Config.Metrics that has no reader of its own.
func (n *Node) SetMetricReader(schema string, read metricrecorder.Reader) {
	n.recorder.Load().SetReader(schema, read)
}

// openMetricStore opens the metric history. It must run before the log is replayed, because replay adds custom metrics.
func (n *Node) openMetricStore(id store.Identity) (*metricstore.Store, error) {
	c := &n.config
	schemas := metricrecorder.Schemas(c.Metrics)
	if c.InMemory != nil || c.Ephemeral || len(c.Metrics) == 0 {
		return metricstore.New(schemas...), nil
	}
	last, err := n.stores.LastIndex()
	if err != nil {
		return nil, err
	}
	return metricstore.Open(metricstore.File{
		Path: filepath.Join(c.DataDir, metricHistoryFile), Key: n.stores.DataKey(), Logger: c.Logger,
		Owner: id.RaftID, LastIndex: last, // a restore, a recovery and a new member all get a new Raft ID
		DiskIsLow: func() bool { return n.gauges.read().lowDisk },
	}, schemas...), nil
}

func (n *Node) newRecorder() *metricrecorder.Recorder {
	c := metricrecorder.Config{
		Store: n.metricStore, Parts: n.config.Metrics, Sync: n.Sync, Elapsed: n.config.Elapsed, Logger: n.config.Logger,
		Node: metricrecorder.Node{Machine: n.machine, Now: n.clock.Now, LongPolls: n.line, Workers: n.workers},
		Ready: func() bool {
			ready, _ := n.Ready()
			return ready
		},
	}
	if n.port != nil {
		c.Members = metricMembers{n}
	}
	return metricrecorder.New(c)
}

// metricMembers implements metricrecorder.Members.
type metricMembers struct{ node *Node }

func (m metricMembers) Self() string { return m.node.config.NodeName }

func (m metricMembers) Leader() string {
	leader, _, _ := m.node.group.leader()
	return leader.Name
}

func (m metricMembers) Call(ctx context.Context, request []byte) map[string][]byte {
	n := m.node
	others := n.members.roster().without(m.Self()).where(func(s seat) bool { return n.members.isUp(s.Name) })
	responses := make([][]byte, len(others))
	var calls sync.WaitGroup
	for i, s := range others {
		calls.Go(func() {
			responses[i], _ = n.port.Call(ctx, n.members.locate(s), peer.MethodLocalCounts, request) // the recorder tolerates a missing response
		})
	}
	calls.Wait()
	byMember := map[string][]byte{}
	for i, s := range others {
		byMember[s.Name] = responses[i]
	}
	return byMember
}

// serveLocalCounts is the peer.Handler of MethodLocalCounts. The port opens before the recorder exists.
func (n *Node) serveLocalCounts(_ context.Context, _ string, request []byte) []byte {
	if r := n.recorder.Load(); r != nil {
		return r.Respond(request)
	}
	return nil
}
