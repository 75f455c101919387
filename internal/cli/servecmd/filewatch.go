package servecmd

import (
	"os"
	"slices"
)

// fileWatch notices changes in the contents of a few small files.
type fileWatch struct {
	paths    []string
	seen     []string // file contents at the previous poll
	reported []string
}

func watchFiles(paths ...string) *fileWatch {
	w := &fileWatch{paths: paths}
	w.reported = w.read()
	return w
}

// changed reports each change once, after two consecutive polls have read the same contents. Otherwise a partly written
// certificate chain could be mistaken for a complete, shorter chain.
func (w *fileWatch) changed() bool {
	before := w.seen
	w.seen = w.read()
	if !slices.Equal(w.seen, before) || slices.Equal(w.seen, w.reported) {
		return false
	}
	w.reported = w.seen
	return true
}

// read returns the contents of the files. An unreadable file counts as empty.
func (w *fileWatch) read() (contents []string) {
	for _, path := range w.paths {
		data, _ := os.ReadFile(path)
		contents = append(contents, string(data))
	}
	return contents
}
