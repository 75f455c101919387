package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// stamp ends the name of a scheduled backup. It sorts by time, and has no colon.
const stamp = "20060102T150405Z.backup"

// directory is the backups of one node of one cluster, in a directory that others may share.
// So neither a restored copy nor a node that starts empty prunes what it could be restored from.
type directory struct{ dir, prefix string }

func newDir(dir, clusterID, node string) directory {
	return directory{dir, fmt.Sprintf("holdfast-%.8s-%s-", clusterID, node)}
}

func (f directory) path(t time.Time) string {
	return filepath.Join(f.dir, f.prefix+t.UTC().Format(stamp))
}

// list returns the times of the backups, oldest first, and the paths of unfinished ones.
// Those after now were made by a wrong clock, and must not pass for the newest.
func (f directory) list(now time.Time) (made []time.Time, unfinished []string, err error) {
	entries, err := os.ReadDir(f.dir)
	for _, e := range entries {
		rest, own := strings.CutPrefix(e.Name(), f.prefix)
		rest, _, isPartial := strings.Cut(rest, partial)
		switch t, err := time.Parse(stamp, rest); {
		case !own || err != nil || !e.Type().IsRegular():
		case isPartial:
			unfinished = append(unfinished, filepath.Join(f.dir, e.Name()))
		case !t.After(now):
			made = append(made, t)
		}
	}
	return made, unfinished, err
}

// prune removes unfinished backups, and all but the newest keep of the others.
func (f directory) prune(now time.Time, keep int) error {
	made, paths, err := f.list(now)
	for _, t := range made[:max(len(made)-keep, 0)] {
		paths = append(paths, f.path(t))
	}
	for _, path := range paths {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}
