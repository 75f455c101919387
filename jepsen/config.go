package jepsen

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/workload"
)

// ErrUsage says that a run was asked for that cannot be. Nothing was started.
var ErrUsage = errors.New("invalid usage")

// Existing is the mode of a run against servers that the harness has not started.
const Existing nemesis.Mode = "existing"

// maxTime bounds one run, whose history is held in memory.
const maxTime = 2 * time.Hour

// Config says what to run. What is zero is taken from the profile.
type Config struct {
	Profile   string        `json:"profile"`
	Seed      uint64        `json:"seed"`
	Mode      nemesis.Mode  `json:"mode"` // "": the best that this machine allows
	Workloads []string      `json:"workloads"`
	Faults    []string      `json:"faults,omitempty"` // names, which the run must inject, or families
	NoFaults  bool          `json:"no_faults,omitempty"`
	Time      time.Duration `json:"time_ns"` // under load; up to twice as long until all is covered
	Rate      int           `json:"rate"`    // calls a second, of all clients together
	Target    Target        `json:"target"`

	EncryptedNodes int `json:"encrypted_nodes,omitempty"` // how many of the three nodes run with --encrypt

	Dir      string            `json:"-"` // gets the files of the run; new or empty
	Plan     *nemesis.Plan     `json:"-"` // nil: made from the seed
	Replay   string            `json:"-"` // the command that the report gives for running it again
	Progress func(line string) `json:"-"` // called by one goroutine at a time; may be nil

	named []string // Workloads as it was given
}

// Target is what is tested: a program, of which the harness starts three nodes, or the
// servers at some endpoints.
type Target struct {
	Binary      string `json:"binary,omitempty"`       // "": the program that is running
	UpgradeFrom string `json:"upgrade_from,omitempty"` // an older program, for rolling upgrades

	Endpoints    []string `json:"endpoints,omitempty"`
	Region       string   `json:"region,omitempty"`
	AccessKey    string   `json:"-"` // "": none is needed
	SecretKey    string   `json:"-"`
	SessionToken string   `json:"-"`
}

// resolve fills in what was left to the profile.
func (c *Config) resolve() error {
	p, known := profiles[c.Profile]
	c.Time, c.Rate = cmp.Or(c.Time, p.time), cmp.Or(c.Rate, p.rate)
	switch {
	case !known:
		return fmt.Errorf("unknown profile %q", c.Profile)
	case c.Time < time.Second || c.Time > maxTime:
		return fmt.Errorf("--time %s: must be between 1s and %s; use jepsen soak for longer tests", c.Time, maxTime)
	case c.Rate < 0:
		return fmt.Errorf("--rate %d: must be greater than 0", c.Rate)
	case c.NoFaults && len(c.Faults) > 0:
		return errors.New("--faults cannot be combined with --no-faults")
	case c.EncryptedNodes < 0 || c.EncryptedNodes > 3:
		return fmt.Errorf("--encrypted-nodes %d: must be between 0 and 3", c.EncryptedNodes)
	case c.EncryptedNodes > 0 && (len(c.Target.Endpoints) > 0 || c.Target.UpgradeFrom != ""):
		return errors.New("--encrypted-nodes cannot be combined with --endpoint or --upgrade-from")
	}
	if _, err := nemesis.Select(c.Faults); err != nil {
		return err
	}
	if err := c.resolveMode(); err != nil {
		return err
	}
	return c.resolveWorkloads()
}

func (c *Config) resolveMode() error {
	switch t := c.Target; {
	case len(t.Endpoints) == 0:
		c.Mode = cmp.Or(c.Mode, nemesis.DefaultMode())
	case !c.NoFaults:
		return errors.New("--endpoint requires --no-faults: the harness injects faults only into nodes that it started")
	case t.Binary != "" || t.UpgradeFrom != "" || c.Mode != "" && c.Mode != Existing:
		return errors.New("--endpoint cannot be combined with --mode, --binary or --upgrade-from, because it starts no nodes")
	case (t.AccessKey == "") != (t.SecretKey == ""):
		return errors.New("set both the access key and the secret key, or neither")
	default:
		c.Mode = Existing
	}
	return nil
}

// The names of several workloads at once.
const (
	allWorkloads   = "mixed"
	queueWorkloads = "sqs"
	topicWorkloads = "sns"
	eventWorkloads = "events"
)

// resolveWorkloads leaves the names of single workloads, each once.
func (c *Config) resolveWorkloads() error {
	asked := c.Workloads
	c.Workloads, c.named = nil, asked
	known := []string{allWorkloads, queueWorkloads, topicWorkloads, eventWorkloads}
	for _, w := range workload.Catalogue() {
		known = append(known, w.Name)
		group := queueWorkloads
		if w.Topics {
			group = topicWorkloads
		} else if w.Events {
			group = eventWorkloads
		}
		named := slices.Contains(asked, w.Name)
		switch {
		case (w.Listens || w.Admin || w.Events) && c.Mode == Existing:
			if named {
				return fmt.Errorf("workload %s requires nodes started by the harness, so it cannot be used with --endpoint", w.Name)
			}
		case named || len(asked) == 0 || slices.Contains(asked, allWorkloads) || slices.Contains(asked, group):
			c.Workloads = append(c.Workloads, w.Name)
		}
	}
	for _, name := range asked {
		if !slices.Contains(known, name) {
			return fmt.Errorf("unknown workload %q; the workloads are %s", name, strings.Join(known, ", "))
		}
	}
	return nil
}

func (c *Config) workloads() []workload.Workload {
	return slices.DeleteFunc(workload.Catalogue(), func(w workload.Workload) bool { return !slices.Contains(c.Workloads, w.Name) })
}

// profile is what a run does unless it is told otherwise. All have every workload.
type profile struct {
	time       time.Duration
	rate       int
	hold, rest time.Duration // how long a fault lasts, and the calm after it
	faults     []string      // those that the machine cannot inject are skipped.
}

var profiles = map[string]profile{
	"quick": {
		time: time.Minute, rate: 200, hold: 3 * time.Second, rest: 3 * time.Second,
		faults: []string{"kill", "kill-all", "pause", "cut", "power-all"},
	},
	"ci": {
		time: 2 * time.Minute, rate: 200, hold: 4 * time.Second, rest: 3 * time.Second,
		faults: []string{"kill", "kill-all", "pause", "cut", "cut-one-way", "snapshot-install", "rolling-restart", "clock", "power-all"},
	},
	"full": {time: 10 * time.Minute, rate: 200, hold: 6 * time.Second, rest: 4 * time.Second, faults: []string{"all"}},
}
