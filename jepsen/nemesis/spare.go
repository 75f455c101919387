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
	log, err := os.OpenFile(filepath.Join(in.options.LogDir, spareName+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return nil, nil, err
	}
	in.closers.push(log.Close)
	var spare *fault.Node
	four, spare, err := in.WithSpare(ctx, func(o *fault.Options) {
		o.Binary, o.Output, o.Detached = in.options.Binary, log, true
		o.OnExit = func(code int) { in.exited(spare, spareName, code) }
	})
	if err != nil {
		return nil, nil, err
	}
	if in.options.EncryptedNodes > 0 {
		spare.SetEncrypted()
	}
	in.closers.push(spare.Kill)
	in.leftovers = append(in.leftovers, func(context.Context) error { return spare.Wipe() })
	return four, spare, nil
}
