// Package scheduler is the replicated state of EventBridge Scheduler: groups, schedules and their due times. It is
// deterministic and does not evaluate schedule expressions: package timerworker proposes each firing, and package sns
// delivers it. Package schedulerapi validates a schedule before proposing it.
//
// To hold a million schedules, the state keeps only their Config in memory, and their Details in the body store. A
// stored schedule is immutable, so snapshots share it with the state.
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
	MaxSchedules = 1_000_000 // per account; enforced as a share.Limit
	MaxGroups    = 500       // per account, including the default group
	MaxTags      = 50        // per group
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

// Subscription returns the key of the schedule's subscription, which exists only while package sns needs it.
func (k Key) Subscription() sns.SubscriptionKey {
	return sns.SubscriptionKey{Topic: k.Group.Topic(), ID: sns.SubscriptionID(k.targetID())}
}

func (k Key) targetID() target.ID { return target.NewID(Name, k.Group.Account, k.Group.Name, k.Name) }

// Timing specifies when a schedule fires.
type Timing struct {
	Expression, Zone string
	Start, End       clustertime.Time // 0 if not set
}

// Config is the part of a schedule's definition that is kept in memory.
type Config struct {
	Timing
	Target                target.Spec
	DeleteAfterCompletion bool
}

// Schedule is a point-in-time description of a schedule.
type Schedule struct {
	Key
	Config
	Enabled           bool
	Paused            bool   // set by a restore; cleared by ResumeSchedules or by disabling the schedule
	Completed         bool   // the schedule has no more occurrences
	Revision          uint64 // number of the stored body that holds the Details; never reused
	Created, Modified clustertime.Time
	Due               clustertime.Time // lower bound on the next occurrence (see timer.Timer); Never if disabled or completed
	Last              Outcome
}

// schedule is the compact in-memory form of a Schedule. It is immutable once stored.
type schedule struct {
	group             *group
	text              string // an encoded Config, then the name, in one allocation
	revision          uint64
	token             Token // idempotency token of the request that created the schedule
	created, modified clustertime.Time
	due               clustertime.Time // Never if the schedule is completed
	earliest          clustertime.Time // see timer.Timer.Earliest
	wake              clustertime.Time // when to try firing; later than due if a firing was postponed
	last              Outcome
	configSize        uint32 // where the name begins in text
	bodySize          uint32 // size of the encoded Details; 0 if last written before sizeVersion
	enabled, paused   bool
	function          bool // whether the target is a function
	honorsDeny        bool // Target.HonorsDeny, which the encoded Config does not include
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
