package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// hunk replaces the lines old with the lines new in a file. Both texts begin and end with a newline.
type hunk struct{ file, old, new string }

// parseDiff parses a unified diff. The diff may only modify existing files.
func parseDiff(diff string) (hunks []hunk, _ error) {
	var file string
	var h *hunk // nil between hunks
	for line := range strings.Lines(diff) {
		line = strings.TrimSuffix(line, "\n") + "\n"
		switch {
		case strings.HasPrefix(line, "diff "), strings.HasPrefix(line, "index "), strings.HasPrefix(line, "--- a/"):
			file, h = "", nil
		case strings.HasPrefix(line, "+++ b/"):
			file = strings.TrimSpace(line[len("+++ b/"):])
		case strings.HasPrefix(line, "@@") && file != "":
			hunks = append(hunks, hunk{file, "\n", "\n"})
			h = &hunks[len(hunks)-1]
		case h != nil && line[0] == '-':
			h.old += line[1:]
		case h != nil && line[0] == '+':
			h.new += line[1:]
		case h != nil && (line[0] == ' ' || line == "\n"):
			line = strings.TrimPrefix(line, " ")
			h.old, h.new = h.old+line, h.new+line
		default:
			return nil, fmt.Errorf("%q is no line of a unified diff", line)
		}
	}
	if len(hunks) == 0 {
		return nil, errors.New("no diff follows the head")
	}
	return hunks, nil
}

// apply returns the patched sources by path, without writing any file. A hunk is located by its text alone, which must
// occur exactly once. Git would pick the nearest of several matches, which with so little context could silently plant
// a different bug.
func apply(root string, hunks []hunk) (map[string]string, error) {
	sources := map[string]string{}
	for _, h := range hunks {
		path := filepath.Join(root, h.file)
		if _, ok := sources[path]; !ok {
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, fmt.Errorf("apply patch: %w", err)
			}
			sources[path] = string(text)
		}
		switch at := strings.Index(sources[path], h.old); {
		case at < 0:
			return nil, fmt.Errorf("apply patch: %s lacks the lines%s", h.file, h.old)
		case at != strings.LastIndex(sources[path], h.old):
			return nil, fmt.Errorf("apply patch: %s has more than once the lines%s", h.file, h.old)
		}
		sources[path] = strings.Replace(sources[path], h.old, h.new, 1)
	}
	return sources, nil
}
