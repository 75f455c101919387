package scheduler

import (
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
)

// The commands that change the state. None of them returns a result.
type (
	// CreateGroup creates a group.
	CreateGroup struct {
		GroupKey
		Token Token
		Tags  []policy.Tag
	}
	// DeleteGroup deletes a group and its pending deliveries. The group's schedules stop firing immediately; if there
	// are many, later ticks remove them in batches.
	DeleteGroup struct {
		GroupKey
		Token Token
	}
	// TagGroup sets and removes tags.
	TagGroup struct {
		GroupKey
		Set    []policy.Tag
		Remove []string
	}
	// PutSchedule creates a schedule, or replaces its definition. The command's single body holds the encoded Details.
	PutSchedule struct {
		Key
		Update bool
		Token  Token // unused in an update, which is idempotent
		Config
		Enabled bool
		Size    int // size of the body in bytes, for admission control
		// First is the first occurrence at or after PlannedAt, which is the proposer's estimate of cluster time. If
		// both are 0, the leader computes the first occurrence.
		PlannedAt, First clustertime.Time
	}
	// DeleteSchedule deletes a schedule with its pending deliveries.
	DeleteSchedule struct {
		Key
		Token Token
	}
	// Fire applies a batch of timer firings, ignoring any that are stale or not yet due.
	Fire timer.Batch
	// ResumeSchedules resumes the schedules that a restore has paused.
	ResumeSchedules struct{}
)

// Error is the error returned by a failed command.
type Error struct{ Code string }

// Error codes. They are persisted, so their values must never change.
const (
	ScheduleNotFound = "ScheduleNotFound"
	ScheduleExists   = "ScheduleExists"
	GroupNotFound    = "GroupNotFound"
	GroupExists      = "GroupExists"
	GroupDeleting    = "GroupDeleting"
	GroupIsDefault   = "GroupIsDefault"
	TooManySchedules = "TooManySchedules"
	TooManyGroups    = "TooManyGroups"
	TooManyTags      = "TooManyTags"
	Internal         = "Internal"
)

func (e *Error) Error() string { return "scheduler: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }
