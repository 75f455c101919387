package nemesis

import (
	"context"
	"os"
	"path/filepath"

	"holdfast.internal/jepsen/fault"
)

const spareName = "n4"

// newSpare returns a spare node for the duration of one fault, and a view of the cluster that includes it. Workloads
// and status sampling never see the node. Heal wipes it after all repairs.
func (in *injection) newSpare(ctx context.Context) (*fault.Cluster, *fault.Node, error) {
	log, err := in.openLog(spareName)
	if err != nil {
		return nil, nil, err
	}
	var spare *fault.Node
	four, spare, err := in.WithSpare(ctx, func(o *fault.Options) {
		o.Binary, o.Output, o.Detached = in.options.Binary, log, true
		o.OnExit = func(code int) { in.exited(spare, spareName, code) }
	})
	if err != nil {
		return nil, nil, err
	}
	in.adopt(spare)
	return four, spare, nil
}

// openLog opens the log of a temporary node, which successive nodes of that name share.
func (in *injection) openLog(name string) (*os.File, error) {
	log, err := os.OpenFile(filepath.Join(in.options.LogDir, name+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err == nil {
		in.closers.push(log.Close)
	}
	return log, err
}

// adopt encrypts a temporary node if any member is encrypted, and has Heal wipe it.
func (in *injection) adopt(n *fault.Node) {
	if in.options.EncryptedNodes > 0 {
		n.SetEncrypted()
	}
	in.closers.push(n.Kill)
	in.leftovers = append(in.leftovers, func(context.Context) error { return n.Wipe() })
}
