package work

// Stats are the counters of a [Worker] since it was created.
type Stats struct {
	// InProgress is the number of messages that count against [Options.Concurrency] now.
	InProgress int64
	// Received counts all received messages.
	Received int64
	// Succeeded counts the messages whose handler returned nil.
	Succeeded int64
	// Duplicates counts the messages that the inbox had seen.
	Duplicates int64
	// Failed counts the attempts that failed, whether permanently or not.
	Failed int64
	// Deferred counts the messages that were deferred, throttled or released by a shutdown.
	Deferred int64
	// VisibilityLost counts the messages that were abandoned with [ErrVisibilityLost].
	VisibilityLost int64
	// LastAttemptsFailed counts the failed attempts that had [Message.LastAttempt] set.
	LastAttemptsFailed int64
	// ReportErrors counts the results that could not be reported to the queue, such as failed
	// deletes. Those messages return when their visibility timeout expires.
	ReportErrors int64
}

// Stats returns the current counters. It may be called while the worker runs.
func (w *Worker) Stats() Stats {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.stats
}

// add adds n to counter, which must point to a field of w.stats.
func (w *Worker) add(counter *int64, n int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	*counter += n
}
