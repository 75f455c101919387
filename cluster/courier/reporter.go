package courier

import (
	"cmp"
	"context"
	"slices"
	"time"

	"holdfast.internal/sns"
)

const (
	// reportGap is the pause after a command, in which reports gather for the next.
	reportGap = 2 * time.Millisecond
	// reportRetry is the pause after one that failed.
	reportRetry = 100 * time.Millisecond
)

// report proposes reports until ctx is done: one command at a time, with all that have
// gathered. One whose outcome is unknown is proposed again, which does no harm.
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
