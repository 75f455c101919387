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

// ErrUsage is returned for an invalid configuration, before anything has been started.
var ErrUsage = errors.New("invalid usage")

// Existing is the mode of a run against servers that the harness has not started.
const Existing nemesis.Mode = "existing"

// maxTime limits the duration of a run, because its history is held in memory.
const maxTime = 2 * time.Hour

// Config describes a run. Zero-valued fields take their defaults from the profile.
type Config struct {
	Profile   string        `json:"profile"`
	Seed      uint64        `json:"seed"`
	Mode      nemesis.Mode  `json:"mode"` // empty selects the best mode that this machine supports
	Workloads []string      `json:"workloads"`
	Faults    []string      `json:"faults,omitempty"` // fault names, which the run must inject, or fault families
	NoFaults  bool          `json:"no_faults,omitempty"`
	Time      time.Duration `json:"time_ns"` // duration of the load; extended up to double until coverage is reached
	Rate      int           `json:"rate"`    // calls per second, across all clients
	Target    Target        `json:"target"`

	EncryptedNodes int `json:"encrypted_nodes,omitempty"` // how many of the three nodes run with --encrypt

	Dir      string            `json:"-"` // output directory; must be new or empty
	Plan     *nemesis.Plan     `json:"-"` // if nil, the plan is generated from Seed
	Replay   string            `json:"-"` // command line that the report shows for repeating the run
	Progress func(line string) `json:"-"` // receives progress lines, never concurrently; may be nil

	named []string // Workloads before group names were expanded
}

// Target is the system under test: either a binary, which the harness runs as three nodes, or existing endpoints.
type Target struct {
	Binary      string `json:"binary,omitempty"`       // empty means the running binary
	UpgradeFrom string `json:"upgrade_from,omitempty"` // older binary, for rolling upgrades

	Endpoints    []string `json:"endpoints,omitempty"`
	Region       string   `json:"region,omitempty"`
	AccessKey    string   `json:"-"` // empty if the endpoints need no credentials
	SecretKey    string   `json:"-"`
	SessionToken string   `json:"-"`
}

// resolve fills in the profile's defaults and validates the configuration.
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

// Names that select a group of workloads.
const (
	allWorkloads   = "mixed"
	queueWorkloads = "sqs"
	topicWorkloads = "sns"
	eventWorkloads = "events"
)

// resolveWorkloads expands the group names in c.Workloads into individual workloads, without duplicates.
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

// profile holds the default settings of a run. Every profile runs all workloads.
type profile struct {
	time       time.Duration
	rate       int
	hold, rest time.Duration // duration of each fault, and of the pause after it
	faults     []string      // faults that this machine cannot inject are skipped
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
