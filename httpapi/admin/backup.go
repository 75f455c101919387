package admin

import (
	"io"
	"math"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster/backup"
)

// postBackup streams a backup file. If the transfer fails midway, it aborts the connection.
func (s *server) postBackup(w http.ResponseWriter, r *http.Request) {
	stream, err := s.Node.Backup(r.Context())
	if err != nil {
		s.refuse(w, http.StatusServiceUnavailable, err.Error())
		return
	}
	defer stream.Close() //nolint:errcheck // read-only
	w.Header().Set("Content-Type", "application/octet-stream")
	sent, err := io.Copy(w, stream)
	if err != nil {
		s.Logger.Warn("backup transfer failed", "to", r.RemoteAddr, "bytes", sent, "err", err)
		panic(http.ErrAbortHandler)
	}
	s.Logger.Info("backup sent", "to", r.RemoteAddr, "bytes", sent)
}

// Backup is the status of a node's scheduled backups.
type Backup struct {
	EveryMS int64  `json:"every_ms"`
	File    string `json:"file"`   // the last successful backup; empty if there is none
	AgeMS   int64  `json:"age_ms"` // time since that backup started
	Error   string `json:"error"`  // error of the last attempt, if it failed
}

// backupStatus returns the status of scheduled backups, or nil if none are scheduled.
func (s *server) backupStatus() *Backup {
	if s.Backups == nil {
		return nil
	}
	status := s.Backups()
	b := &Backup{EveryMS: status.Every.Milliseconds(), File: status.File, AgeMS: status.Age.Milliseconds()}
	if status.Err != nil {
		b.Error = status.Err.Error()
	}
	return b
}

// backupMetrics returns the collectors for scheduled backups, or nil if none are scheduled.
func backupMetrics(status func() backup.Status) []prometheus.Collector {
	if status == nil {
		return nil
	}
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "holdfast_backup_age_seconds", Help: "Time since the last successful scheduled backup started; +Inf if there is none.",
		}, func() float64 {
			if s := status(); s.File != "" {
				return s.Age.Seconds()
			}
			return math.Inf(1)
		}),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "holdfast_backup_failures_total", Help: "Scheduled backups that failed.",
		}, func() float64 { return float64(status().Failures) }),
	}
}
