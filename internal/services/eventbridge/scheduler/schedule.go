// Package scheduler is the replicated state of EventBridge Scheduler: groups, schedules and their
// due times. It is pure, and knows no calendar: package timerworker proposes each firing, and
// package sns delivers it. Package schedulerapi validates a schedule before proposing it.
//
// To hold a million schedules, the state keeps only their Config in memory, and their Details in
// the body store. A stored schedule is immutable, so snapshots share it with the state.
package scheduler

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// Limits.
const (
	MaxSchedules = 1_000_000 // of an account; a share.Limit
	MaxGroups    = 500       // in an account, including the default group
	MaxTags      = 50        // of a group
	MaxInputSize = 256 << 10 // in bytes
)

// Key identifies a schedule.
type Key struct {
	Group GroupKey
	Name  string
}

// ARN returns the ARN of the schedule.
func (k Key) ARN(scope arns.Scope) string {
	return arn(scope, k.Group.Account, "schedule/"+k.Group.Name+"/"+k.Name)
}

func arn(scope arns.Scope, account, resource string) string {
	return "arn:" + scope.Partition.String() + ":" + Name + ":" + scope.Region + ":" + account + ":" + resource
}

// ResourceID names the schedule for authorization.
func (k Key) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: ScheduleType, Account: k.Group.Account, Name: k.Group.Name + "/" + k.Name}
}

func keyOf(id fsm.ResourceID) Key {
	group, name, _ := strings.Cut(id.Name, "/")
	return Key{GroupKey{id.Account, group}, name}
}

// Subscription returns the subscription that the schedule has while package sns needs one.
func (k Key) Subscription() sns.SubscriptionKey {
	return sns.SubscriptionKey{Topic: k.Group.Topic(), ID: sns.SubscriptionID(k.targetID())}
}

func (k Key) targetID() target.ID { return target.NewID(Name, k.Group.Account, k.Group.Name, k.Name) }

// Timing says when a schedule fires.
type Timing struct {
	Expression, Zone string
	Start, End       clustertime.Time // 0 if there is none
}

// Config is the part of a schedule's definition that is kept in memory.
type Config struct {
	Timing
	Target                target.Spec
	DeleteAfterCompletion bool
}

// Schedule describes a schedule at one moment.
type Schedule struct {
	Key
	Config
	Enabled           bool
	Paused            bool   // by a restore, until ResumeSchedules or until the schedule is disabled
	Completed         bool   // no occurrence is left
	Revision          uint64 // the number of the body with its Details, so it is never reused
	Created, Modified clustertime.Time
	Due               clustertime.Time // see timer.Timer; Never if the schedule is disabled or completed
	Last              Outcome
}

// schedule is the compact form of a Schedule. It does not change once it is stored.
type schedule struct {
	group             *group
	text              string // an encoded Config, then the name, in one allocation
	revision          uint64
	token             Token // of the request that created it
	created, modified clustertime.Time
	due               clustertime.Time // Never if it is completed
	earliest          clustertime.Time // see timer.Timer
	wake              clustertime.Time // later than due if a firing was postponed
	last              Outcome
	configSize        uint32 // where the name begins in text
	bodySize          uint32 // 0 if it was last written before sizeVersion
	enabled, paused   bool
	function          bool // whether the target is one
	honorsDeny        bool // of the target, whose encoding lacks it
}

func (s *schedule) name() string { return s.text[s.configSize:] }

func (s *schedule) config() string { return s.text[:s.configSize] }

func (s *schedule) setText(config []byte, name string) {
	s.text, s.configSize = string(config)+name, uint32(len(config))
}

func (s *schedule) key() Key { return Key{s.group.GroupKey, s.name()} }

func (s *schedule) completed() bool { return s.due == clustertime.Never }

func (s *schedule) postponed() bool { return s.wake != s.due }

// active reports whether the schedule is waiting to fire.
func (s *schedule) active() bool { return s.enabled && !s.paused && !s.completed() }

func (s *schedule) describe() Schedule {
	d := Schedule{
		Key: s.key(), Config: s.decodeConfig(), Enabled: s.enabled, Paused: s.paused, Completed: s.completed(),
		Revision: s.revision, Created: s.created, Modified: s.modified, Due: s.due, Last: s.last,
	}
	if !s.enabled {
		d.Due = clustertime.Never
	}
	return d
}

func isFunction(t target.Spec) bool { return target.ParseDestination(t.ARN).Kind == target.Function }
