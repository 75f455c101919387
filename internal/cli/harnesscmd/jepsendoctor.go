package harnesscmd

import (
	"cmp"
	"fmt"
	"os"
	"text/tabwriter"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/workload"
)

type jepsenDoctor struct {
	modeFlag
	binaryFlags
	cmdutil.JSONFlag
}

// ability is a fault or a workload in the output of jepsen doctor.
type ability struct {
	Name     string `json:"name"`
	Family   string `json:"family,omitempty"`
	Summary  string `json:"summary"`
	Obstacle string `json:"obstacle,omitempty"` // why it is unavailable on this machine; empty if it is available
}

func (c *jepsenDoctor) Run(out *cmdutil.Console) error {
	mode := cmp.Or(nemesis.Mode(c.Mode), nemesis.DefaultMode())
	faults, err := c.probe(out, mode)
	if err != nil {
		return err
	}
	var workloads []ability
	for _, w := range workload.Catalogue() {
		workloads = append(workloads, ability{Name: w.Name, Summary: w.Text})
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, map[string]any{"mode": mode, "faults": faults, "workloads": workloads})
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintf(table, "mode: %s\n\nFAULT\tFAMILY\tAVAILABLE\tDESCRIPTION, OR WHY UNAVAILABLE\n", mode)
	for _, f := range faults {
		here := "yes"
		if f.Obstacle != "" {
			here = "no"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", f.Name, f.Family, here, cmp.Or(f.Obstacle, f.Summary))
	}
	_, _ = fmt.Fprintln(table, "\nWORKLOAD\tDESCRIPTION")
	for _, w := range workloads {
		_, _ = fmt.Fprintf(table, "%s\t%s\n", w.Name, w.Summary)
	}
	return cmdutil.Flush(table)
}

func (c *jepsenDoctor) probe(out *cmdutil.Console, mode nemesis.Mode) ([]ability, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the running binary: %w", err)
	}
	obstacles := map[string]string{}
	for _, f := range nemesis.Probe(out.Ctx, nemesis.Options{Mode: mode, Binary: cmp.Or(c.Binary, self), OldBinary: c.UpgradeFrom}) {
		obstacles[f.Fault] = f.Reason
	}
	var faults []ability
	for _, f := range nemesis.Catalogue() {
		faults = append(faults, ability{f.Name, f.Family, f.Summary, obstacles[f.Name]})
	}
	return faults, out.Ctx.Err()
}
