package harnesscmd

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen/checker"
)

type jepsenExplain struct {
	Property string `arg:"" optional:"" help:"Property to describe, such as P4, lease or P4-lease. By default, all properties are listed."`
	cmdutil.JSONFlag
}

func (c *jepsenExplain) Run(out *cmdutil.Console) error {
	type property struct {
		Name        string `json:"name"`
		Promise     string `json:"promise"`
		Explanation string `json:"explanation"`
	}
	var found []property
	asked := strings.ToLower(strings.TrimSpace(c.Property))
	for _, p := range checker.Properties() {
		name := strings.ToLower(p.Name)
		if number, word, _ := strings.Cut(name, "-"); asked == "" || asked == name || asked == number || asked == word {
			found = append(found, property{p.Name, p.Text, p.Explanation})
		}
	}
	if len(found) == 0 {
		return cmdutil.UsageError("unknown property %q; run holdfast jepsen explain to list the properties", c.Property)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, found)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	for _, p := range found {
		_, _ = fmt.Fprintf(table, "%s\t%s\n", p.Name, p.Promise)
		if asked != "" {
			_, _ = fmt.Fprintf(table, "\n%s\n\n", p.Explanation)
		}
	}
	return cmdutil.Flush(table)
}
