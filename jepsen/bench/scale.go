package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	// scaleFactor is the ratio of the large size to the usual size.
	scaleFactor = 10
	// scaleAim is the target: the largest acceptable ratio of CPU cost at the large size to that at the usual size.
	scaleAim = 1.3
)

// ScaleReport holds the results of Scale.
type ScaleReport struct {
	Version    string   `json:"version"`
	Dimensions []Growth `json:"dimensions"`
}

// Growth compares the cost of an operation at the usual size and at ten times that size, in one dimension.
type Growth struct {
	Dimension string  `json:"dimension"`
	Usual     AtSize  `json:"usual"`
	Large     AtSize  `json:"large"`
	Ratio     float64 `json:"ratio"` // large ÷ usual CPU time; per byte for the body dimension
}

// AtSize holds a node's results at one size. An operation is a send, a receive and a delete.
type AtSize struct {
	Size       int     `json:"size"`
	CPU        float64 `json:"cpu_us"` // node CPU time per operation
	Rate       float64 `json:"rate"`   // operations per second
	PeakMemory int64   `json:"peak_memory_bytes"`
}

// Scale measures the CPU time that a node spends per operation at the usual size and at ten times that size, in the
// named dimensions (see ValidateScale). It writes a table to out and status messages to progress. o must have no
// endpoints.
func Scale(ctx context.Context, o Options, names []string, out, progress io.Writer) (ScaleReport, error) {
	if !hasProc {
		return ScaleReport{}, errNoProc
	}
	o, err := o.withDefaults()
	if err != nil {
		return ScaleReport{}, err
	}
	chosen, err := chooseDimensions(names)
	if err != nil {
		return ScaleReport{}, err
	}
	o.Client = Raw
	report := ScaleReport{Version: o.Version}
	_, _ = fmt.Fprintf(out, "CPU time of the node for a send, a receive and a delete. The target is a ratio of at most %.1f.\n", scaleAim)
	const columns = "     size       µs   rate/s    MiB"
	_, _ = fmt.Fprintf(out, "%-12s%s  %s  ratio\n", "dimension", columns, columns)
	for _, d := range chosen {
		g, err := d.measure(ctx, o, progress)
		if err != nil {
			return report, fmt.Errorf("measure %s: %w", d.name, err)
		}
		report.Dimensions = append(report.Dimensions, g)
		if _, err := fmt.Fprintf(out, "%-12s%s  %s  %s\n", d.name, g.Usual.cells(), g.Large.cells(), d.verdict(g.Ratio)); err != nil {
			return report, fmt.Errorf("write report: %w", err)
		}
	}
	if o.JSON != "" {
		return report, saveJSON(o.JSON, report)
	}
	return report, nil
}

func (a AtSize) cells() string {
	return fmt.Sprintf("%9d %8.1f %8.0f %6d", a.Size, a.CPU, a.Rate, a.PeakMemory>>20)
}

func (d dimension) verdict(ratio float64) string {
	text := fmt.Sprintf("%5.2f", ratio)
	if d.perByte {
		text += " per byte"
	}
	if ratio > scaleAim {
		text += ", missed"
	}
	return text
}

// measure starts a node for each of the two sizes, and compares them.
func (d dimension) measure(ctx context.Context, o Options, progress io.Writer) (_ Growth, err error) {
	if d.limit != nil {
		if most, why := d.limit(); most < d.large {
			_, _ = fmt.Fprintf(progress, "%s: %d instead of %d, %s\n", d.name, most, d.large, why)
			d.large = most
		}
	}
	var loads [2]*scaleLoad
	for i, size := range []int{d.large / scaleFactor, d.large} {
		_, _ = fmt.Fprintf(progress, "%s: preparing %d\n", d.name, size)
		l := &scaleLoad{options: o, size: size, progress: progress}
		var stop func() error
		if l.target, stop, err = o.product(ctx); err != nil {
			return Growth{}, err
		}
		defer func() {
			closeAll(l.workers)
			err = errors.Join(err, stop())
		}()
		if err := d.prepare(l, ctx); err != nil {
			return Growth{}, err
		}
		closeAll(l.workers) // otherwise the node would close them as idle while the other node is prepared
		loads[i] = l
	}
	_, _ = fmt.Fprintf(progress, "%s: measuring\n", d.name)
	if _, err := takeTurns(ctx, loads, 1, min(warmUp, o.Duration)); err != nil {
		return Growth{}, err
	}
	sizes, err := takeTurns(ctx, loads, o.Rounds, o.Duration/time.Duration(o.Rounds))
	if err != nil {
		return Growth{}, err
	}
	return d.growth(sizes[0], sizes[1])
}

func (d dimension) growth(usual, large AtSize) (Growth, error) {
	if usual.CPU == 0 || large.CPU == 0 {
		return Growth{}, errors.New("no CPU time was recorded: this benchmark needs Linux and a duration longer than the kernel's clock tick")
	}
	g := Growth{Dimension: d.name, Usual: usual, Large: large, Ratio: large.CPU / usual.CPU}
	if d.perByte {
		g.Ratio *= float64(usual.Size) / float64(large.Size)
	}
	return g, nil
}

// takeTurns applies load to two nodes alternately. It counts all their CPU time, including that between their turns,
// because a median would omit snapshots and garbage collections, whose cost grows with the state.
func takeTurns(ctx context.Context, loads [2]*scaleLoad, rounds int, turn time.Duration) (sizes [2]AtSize, err error) {
	var before, loaded [2]time.Duration
	var operations [2]float64
	for i, l := range loads {
		before[i] = processCPU(l.target.pid)
	}
	for range rounds {
		for i, l := range loads {
			start := time.Now()
			done, err := l.run(ctx, turn)
			if err != nil {
				return sizes, err
			}
			operations[i] += float64(done)
			loaded[i] += time.Since(start)
		}
	}
	for i, l := range loads {
		sizes[i] = AtSize{
			Size:       l.size,
			CPU:        microseconds(processCPU(l.target.pid)-before[i]) / operations[i],
			Rate:       operations[i] / loaded[i].Seconds(),
			PeakMemory: peakMemory(l.target.pid),
		}
	}
	return sizes, nil
}
