// Package history records the requests that a test's clients made, the responses they got, and the times of both, as
// JSON lines.
//
// Each operation is written twice: before the call ("invoke") and after it ("ok", "fail" or "info"), so that a run that
// is killed leaves a file that can still be checked. All times are nanoseconds since the start of the run, on the
// monotonic clock of the single recording process.
package history
