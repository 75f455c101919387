package scheduler

import (
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
)

// The commands that change the state. None has a result.
type (
	// CreateGroup creates a group.
	CreateGroup struct {
		GroupKey
		Token Token
		Tags  []policy.Tag
	}
	// DeleteGroup deletes a group with its pending deliveries. Its schedules stop firing at once,
	// and ticks remove them if there are many.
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
	// PutSchedule creates a schedule, or replaces its definition. Its one body has the Details.
	PutSchedule struct {
		Key
		Update bool
		Token  Token // unused in an update, which is idempotent
		Config
		Enabled bool
		Size    int // of the body, for admission
		// First is the first occurrence at or after PlannedAt, which is the proposer's estimate of
		// cluster time. Both may be 0, which leaves it to the leader to find that occurrence.
		PlannedAt, First clustertime.Time
	}
	// DeleteSchedule deletes a schedule with its pending deliveries.
	DeleteSchedule struct {
		Key
		Token Token
	}
	// Fire applies the firings that are current, and ignores the others.
	Fire timer.Batch
	// ResumeSchedules resumes the schedules that a restore has paused.
	ResumeSchedules struct{}
)

// Error is the error of a command.
type Error struct{ Code string }

// The codes of errors. They are stored, so they never change.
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
