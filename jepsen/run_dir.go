package jepsen

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"holdfast.internal/internal/lib/atomicfile"
	"holdfast.internal/jepsen/history"
)

// The files and subdirectories in the output directory of a run.
const (
	recordFile  = "run.json"
	planFile    = "plan.json"
	historyFile = "history.jsonl"
	samplesFile = "samples.jsonl"
	logSuffix   = ".raftlog.jsonl" // appended to a node's name
	textFile    = "report.txt"
	jsonFile    = "report.json"
	pageFile    = "report.html"
	nodesDir    = "nodes"
	dataDir     = "data" // exists only while the nodes run
)

// directory is the path of a run's output directory.
type directory string

// newDir creates an output directory. It rejects a non-empty one, so that an earlier run is never overwritten.
func newDir(dir string) (directory, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); errors.Is(err, syscall.ENOTDIR) {
		return "", fmt.Errorf("%w: %w; choose a new directory with --out", ErrUsage, err)
	} else if err != nil {
		return "", err
	}
	entries, err := os.ReadDir(dir)
	if len(entries) > 0 {
		return "", fmt.Errorf("%w: %s is not empty; choose a new directory with --out", ErrUsage, dir)
	}
	return directory(dir), err
}

func (f directory) path(name string) string { return filepath.Join(string(f), name) }

// write replaces the named file atomically. On failure, the file is unchanged.
func (f directory) write(name string, content func(io.Writer) error) error {
	file, err := os.Create(f.path(name + ".tmp"))
	if err != nil {
		return err
	}
	defer atomicfile.Discard(file)
	w := bufio.NewWriter(file)
	if err := errors.Join(content(w), w.Flush()); err != nil {
		return err
	}
	return atomicfile.Commit(file, f.path(name))
}

func (f directory) read(name string, parse func(io.Reader) error) error {
	file, err := os.Open(f.path(name))
	if err != nil {
		return err
	}
	if err := errors.Join(parse(file), file.Close()); err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	return nil
}

func (f directory) writeJSON(name string, v any) error {
	return f.write(name, func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return encoder.Encode(v)
	})
}

func (f directory) readJSON(name string, v any) error {
	return f.read(name, func(r io.Reader) error { return json.NewDecoder(r).Decode(v) })
}

func (f directory) readRecord() (r record, err error) {
	if err = f.readJSON(recordFile, &r); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		err = fmt.Errorf("%w: %s is not the output directory of a run: it has no %s", ErrUsage, f, recordFile)
	}
	return r, err
}

func (f directory) writeSamples(samples []history.Sample) error {
	return f.write(samplesFile, func(w io.Writer) error {
		lines := json.NewEncoder(w)
		for _, s := range samples {
			if err := lines.Encode(s); err != nil {
				return err
			}
		}
		return nil
	})
}

func (f directory) readSamples() (samples []history.Sample, err error) {
	err = f.read(samplesFile, func(r io.Reader) error {
		for lines := json.NewDecoder(r); lines.More(); {
			var s history.Sample
			if err := lines.Decode(&s); err != nil {
				return err
			}
			samples = append(samples, s)
		}
		return nil
	})
	return samples, err
}

// readLogs returns the dumped Raft logs, keyed by node name.
func (f directory) readLogs() (map[string][]history.Command, error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}
	logs := map[string][]history.Command{}
	for _, entry := range entries {
		node, isLog := strings.CutSuffix(entry.Name(), logSuffix)
		if !isLog {
			continue
		}
		err := f.read(entry.Name(), func(r io.Reader) (err error) {
			logs[node], err = history.ReadLog(r)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return logs, nil
}

// Save writes the report into dir as text, JSON and HTML.
func (r *Result) Save(dir string) error {
	f := directory(dir)
	return errors.Join(
		f.write(textFile, func(w io.Writer) error { return r.Report.WriteText(w, r.Operations) }),
		f.write(jsonFile, r.Report.WriteJSON),
		f.write(pageFile, func(w io.Writer) error { return r.Report.WriteHTML(w, r.Operations, r.Samples) }),
	)
}
