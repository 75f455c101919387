package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"holdfast.internal/jepsen"
	"holdfast.internal/jepsen/nemesis"
)

type modeFlag struct {
	Mode string `enum:",netns,loopback" default:"" placeholder:"netns|loopback" help:"Nodes in network namespaces, which needs root, or behind proxies on loopback (the first that works)."`
}

// planFlags say what a new run does.
type planFlags struct {
	Seed *uint64 `placeholder:"N" help:"Decides the plan of faults and what clients do (a random one)."`
	modeFlag
	Workloads []string       `placeholder:"NAME" help:"Workloads, as doctor lists them; or sqs, sns, mixed (mixed)."`
	Faults    []string       `placeholder:"NAME" help:"Faults or their families, as doctor lists them (those of the profile)."`
	NoFaults  bool           `help:"Inject none."`
	Time      *time.Duration `placeholder:"D" help:"Time under load; up to twice that until all is covered (that of the profile)."`
	Rate      *int           `placeholder:"N" help:"Calls a second, of all clients together (200)."`
	runFlags
}

func (f *planFlags) config(profile string) (c jepsen.Config, err error) {
	c = jepsen.Config{
		Profile: profile, Seed: rand.Uint64N(1e6), Mode: nemesis.Mode(f.Mode), Dir: f.dir(),
		Workloads: f.Workloads, Faults: f.Faults, NoFaults: f.NoFaults,
	}
	if f.Seed != nil {
		c.Seed = *f.Seed
	}
	if f.Time != nil {
		if c.Time = *f.Time; c.Time == 0 {
			return c, usageError("--time 0: want 1s or more")
		}
	}
	if f.Rate != nil {
		if c.Rate = *f.Rate; c.Rate == 0 {
			return c, usageError("--rate 0: want more than 0")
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
	Profile string `enum:"quick,ci,full" default:"quick" placeholder:"quick|ci|full" help:"A few faults in 1 minute, more in 2, or all in 10 (${default})."`
	planFlags
}

func (c *jepsenRun) Run(out *console) error {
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
