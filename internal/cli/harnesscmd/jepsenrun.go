package harnesscmd

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen"
	"holdfast.internal/jepsen/nemesis"
)

type modeFlag struct {
	Mode string `enum:",netns,loopback" default:"" placeholder:"netns|loopback" help:"How nodes are isolated: netns uses network namespaces and requires root, and loopback uses proxies (default: netns if available)."`
}

// planFlags holds the flags that define the workloads and faults of a new test run.
type planFlags struct {
	Seed *uint64 `placeholder:"N" help:"Seed for the fault plan and the clients' choices (default: random)."`
	modeFlag
	Workloads []string       `placeholder:"NAME" help:"Workloads to run, as listed by jepsen doctor, or one of the sets sqs, sns, events and mixed (default: mixed)."`
	Faults    []string       `placeholder:"NAME" help:"Faults or fault families to inject, as listed by jepsen doctor (default: set by the profile)."`
	NoFaults  bool           `help:"Do not inject faults."`
	Time      *time.Duration `placeholder:"DURATION" help:"Duration of the load. A run takes up to twice as long if it needs more coverage (default: set by the profile)."`
	Rate      *int           `placeholder:"N" help:"Total requests per second across all clients (200)."`

	EncryptedNodes int `placeholder:"N" help:"How many of the three nodes are encrypted at rest (default: 0)."`
	runFlags
}

func (f *planFlags) config(profile string) (c jepsen.Config, err error) {
	c = jepsen.Config{
		Profile: profile, Seed: rand.Uint64N(1e6), Mode: nemesis.Mode(f.Mode), Dir: f.dir(),
		Workloads: f.Workloads, Faults: f.Faults, NoFaults: f.NoFaults, EncryptedNodes: f.EncryptedNodes,
	}
	if f.Seed != nil {
		c.Seed = *f.Seed
	}
	if f.Time != nil {
		if c.Time = *f.Time; c.Time == 0 {
			return c, cmdutil.UsageError("--time 0: must be at least 1s")
		}
	}
	if f.Rate != nil {
		if c.Rate = *f.Rate; c.Rate == 0 {
			return c, cmdutil.UsageError("--rate 0: must be greater than 0")
		}
	}
	c.Target, err = f.target()
	return c, err
}

func (f *runFlags) dir() string {
	if f.Out != "" {
		return f.Out
	}
	return filepath.Join("holdfast-runs", fmt.Sprint(time.Now().Format("20060102-150405-"), os.Getpid()))
}

type jepsenRun struct {
	Profile string `enum:"quick,ci,full" default:"quick" placeholder:"quick|ci|full" help:"Duration and faults: quick injects a few faults in 1 minute, ci more in 2 minutes, and full draws from all in 10 minutes (default: ${default})."`
	planFlags
}

func (c *jepsenRun) Run(out *cmdutil.Console) error {
	config, err := c.config(c.Profile)
	if err != nil {
		return err
	}
	defer holdSignals(out)()
	r, err := c.runOnce(out, config)
	if err != nil {
		return err
	}
	return endWith(r.Verdict)
}
