package jepsen

import "time"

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
