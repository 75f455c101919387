package turn

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"time"
)

// SyncTime returns the median fdatasync latency on dir's disk after overwriting 1 KiB of an already synced file. This
// is the lower bound for the latency of a durable response.
func SyncTime(dir string) (p50 time.Duration, err error) {
	const samples, size = 51, 1024
	f, err := os.CreateTemp(dir, "fdatasync-")
	if err != nil {
		return 0, fmt.Errorf("measure fdatasync: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	_, err = f.Write(make([]byte, samples*size))
	if err := errors.Join(err, f.Sync()); err != nil {
		return 0, fmt.Errorf("measure fdatasync: %w", err)
	}
	record := bytes.Repeat([]byte("x"), size)
	took := make([]time.Duration, samples)
	for i := range took {
		_, err := f.WriteAt(record, int64(i*size))
		start := time.Now()
		if err := errors.Join(err, datasync(f)); err != nil {
			return 0, fmt.Errorf("measure fdatasync: %w", err)
		}
		took[i] = time.Since(start)
	}
	return Median(took), nil
}
