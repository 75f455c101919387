package sqs

import (
	"time"

	"holdfast.internal/pure/clustertime"
)

// Moment holds all external inputs of a command. It is derived from the log entry and the replicated settings, so it is
// the same on every replica.
type Moment struct {
	Now      Time
	NextBody uint64 // the number of the next body to be stored
	Rules    Rules
	Version  uint32 // active state version

	MaxQueues int // for CreateQueue, the account's queue quota; 0 means unlimited
	// OverQuota, if not nil, is the error to return for any send that would store a message.
	OverQuota *Error
}

// Rules are the replicated settings that change what commands do.
type Rules struct {
	InFlightLimit int           // maximum messages in flight per queue; AWS: 120,000
	PurgeWait     time.Duration // minimum time between two purges of a queue; AWS: 60 s
	DeleteWait    time.Duration // time until a deleted queue's name can be reused; AWS: 60 s
	DedupWindow   time.Duration // lifetime of a FIFO deduplication ID; AWS: 5 min; 0 disables deduplication

	SendRetryWindow time.Duration // how long retries of a send are deduplicated; 0 stores every retry, like AWS
}

// Time is a point in cluster time.
type Time = clustertime.Time

const never = clustertime.Never
