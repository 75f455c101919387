package courier

import (
	"cmp"
	"context"
	"slices"
	"time"

	"holdfast.internal/sns"
)

const (
	// reportGap is the delay after each command, during which reports accumulate for the next one.
	reportGap = 2 * time.Millisecond
	// reportRetry is the delay after a command that failed.
	reportRetry = 100 * time.Millisecond
)

// report proposes the outcomes of attempts until ctx is done, batching the queued reports into one command at a time. A
// command with an unknown outcome is proposed again, which is safe because reports are idempotent.
func (d *dispatcher) report(ctx context.Context) {
	var batch []sns.Report
	for {
		if len(batch) == 0 {
			select {
			case r := <-d.reports:
				batch = append(batch, r)
			case <-ctx.Done():
				return
			}
		}
		for len(d.reports) > 0 && len(batch) < sns.MaxReports {
			batch = append(batch, <-d.reports)
		}
		pause := reportGap
		outcome, err := d.Propose(ctx, sns.ReportAttempts{Reports: batch})
		if err = cmp.Or(err, outcome.Err); err != nil {
			d.Logger.Debug("cannot record the results of delivery attempts", "err", err)
			pause = reportRetry
		} else {
			applied := outcome.Result.(sns.ReportAttemptsResult).Applied
			d.release(batch[:applied]...)
			batch = slices.Delete(batch, 0, applied)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}
