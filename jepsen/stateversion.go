package jepsen

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// skipUnsupported drops the workloads that need a higher state version than the cluster has. That happens only with an
// earlier release, or on a cluster that is pinned to an earlier release's state version.
func (r *run) skipUnsupported(ctx context.Context) error {
	c := &r.Config
	if c.Target.Binary == "" && c.Target.UpgradeFrom == "" {
		return nil
	}
	printed, err := r.cluster.Nodes()[0].Ask(ctx, "settings", "get", "state-version")
	if err != nil {
		return err
	}
	version, err := strconv.Atoi(strings.TrimSpace(printed))
	if err != nil {
		return fmt.Errorf("read the state version: %w", err)
	}
	for _, w := range c.workloads() {
		if w.StateVersion <= version {
			continue
		}
		reason := fmt.Sprintf("workload %s requires state version %d, and the cluster has %d", w.Name, w.StateVersion, version)
		if slices.Contains(c.named, w.Name) {
			return errors.New(reason)
		}
		r.tell("skipping: %s", reason)
		c.Workloads = slices.DeleteFunc(c.Workloads, func(name string) bool { return name == w.Name })
	}
	return nil
}
