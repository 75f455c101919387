package servecmd

import (
	"os"
	"slices"
)

// fileWatch notices changes in the contents of a few small files.
type fileWatch struct {
	paths    []string
	seen     []string // at the last look
	reported []string
}

func watchFiles(paths ...string) *fileWatch {
	w := &fileWatch{paths: paths}
	w.reported = w.read()
	return w
}

// changed reports each change once, when two looks in a row have found the same: a
// chain of certificates that is still being written reads as a shorter one.
func (w *fileWatch) changed() bool {
	before := w.seen
	w.seen = w.read()
	if !slices.Equal(w.seen, before) || slices.Equal(w.seen, w.reported) {
		return false
	}
	w.reported = w.seen
	return true
}

// read takes a file that cannot be read for empty.
func (w *fileWatch) read() (contents []string) {
	for _, path := range w.paths {
		data, _ := os.ReadFile(path)
		contents = append(contents, string(data))
	}
	return contents
}
