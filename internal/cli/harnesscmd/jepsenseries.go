package harnesscmd

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen"
	"holdfast.internal/jepsen/report"
)

type jepsenSoak struct {
	Hours   float64 `default:"1" placeholder:"N" help:"Stop starting new runs after this many hours (default: ${default})."`
	Profile string  `enum:"quick,ci,full" default:"full" placeholder:"quick|ci|full" help:"Profile of each run (default: ${default})."`
	planFlags
}

// Run repeats test runs until --hours is over or a run ends in a violation or error. It deletes valid runs' output.
func (c *jepsenSoak) Run(out *cmdutil.Console) error {
	if !(c.Hours > 0) {
		return cmdutil.UsageError("--hours %v: must be greater than 0", c.Hours)
	}
	config, err := c.config(c.Profile)
	if err != nil {
		return err
	}
	defer holdSignals(out)()
	var runs series
	for dir, start := config.Dir, time.Now(); ; config.Seed++ {
		config.Dir = filepath.Join(dir, fmt.Sprint("seed-", config.Seed))
		r, err := c.runOnce(out, config)
		if err != nil {
			return err
		}
		runs = append(runs, r)
		if r.Verdict == report.Valid {
			if err := os.RemoveAll(config.Dir); err != nil {
				return err
			}
		}
		hours := time.Since(start).Hours()
		if r.Verdict == report.Violation || r.Verdict == report.Error || hours >= c.Hours || out.Ctx.Err() != nil {
			return runs.conclude(out, c.JSON)
		}
		cmdutil.Remark(out, fmt.Sprintf("%.2f of %v hours elapsed", hours, c.Hours))
	}
}

type jepsenReplay struct {
	Dir   string `arg:"" type:"path" help:"Output directory of the run."`
	Times int    `default:"1" placeholder:"N" help:"Number of replays. Each uses the same plan, but process timing varies (default: ${default})."`
	runFlags
}

func (c *jepsenReplay) Run(out *cmdutil.Console) error {
	if c.Times < 1 {
		return cmdutil.UsageError("--times %d: must be greater than 0", c.Times)
	}
	target, err := c.target()
	if err != nil {
		return err
	}
	config, err := jepsen.ReplayConfig(c.Dir, target)
	if err != nil {
		return err
	}
	defer holdSignals(out)()
	var runs series
	for dir := c.dir(); ; {
		cmdutil.Remark(out, fmt.Sprintf("replay %d of %d", len(runs)+1, c.Times))
		config.Dir = filepath.Join(dir, fmt.Sprint("replay-", len(runs)+1))
		r, err := c.runOnce(out, config)
		if err != nil {
			return err
		}
		if runs = append(runs, r); len(runs) == c.Times || r.Verdict == report.Error || out.Ctx.Err() != nil {
			return runs.conclude(out, c.JSON)
		}
	}
}

// series holds the reports of one or more test runs.
type series []*report.Report

// conclude prints a summary and exits with the most severe verdict. The seed shown is that of the first such run.
func (s series) conclude(out *cmdutil.Console, asJSON bool) error {
	gravity := map[report.Verdict]int{report.Valid: 1, report.Unknown: 2, report.Error: 3, report.Violation: 4}
	var sum report.Report
	count := map[report.Verdict]int{}
	for _, r := range s {
		count[r.Verdict]++
		sum.Operations += r.Operations
		sum.LeaderChanges += r.LeaderChanges
		if gravity[r.Verdict] > gravity[sum.Verdict] {
			sum.Verdict, sum.Seed = r.Verdict, r.Seed
		}
	}
	if !asJSON {
		_, err := fmt.Fprintf(out.Stdout, "\nruns with a violation: %d of %d (valid %d, unknown %d, error %d)\n%s\n",
			count[report.Violation], len(s), count[report.Valid], count[report.Unknown], count[report.Error], sum.Summary())
		if err != nil {
			return fmt.Errorf("write summary: %w", err)
		}
	}
	return endWith(sum.Verdict)
}
