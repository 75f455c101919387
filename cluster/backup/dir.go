package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// stamp is the time layout that ends the file name of a scheduled backup. It sorts chronologically and has no colon.
const stamp = "20060102T150405Z.backup"

// directory selects the backups of one node of one cluster within a directory that other nodes may share. A restored
// cluster or a node that starts empty therefore never prunes the backups that it could be restored from.
type directory struct{ dir, prefix string }

func newDir(dir, clusterID, node string) directory {
	return directory{dir, fmt.Sprintf("holdfast-%.8s-%s-", clusterID, node)}
}

func (f directory) path(t time.Time) string {
	return filepath.Join(f.dir, f.prefix+t.UTC().Format(stamp))
}

// list returns the times of the finished backups, oldest first, and the paths of unfinished ones. It omits backups
// dated after now, which were made with a wrong clock and must not count as the newest.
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

// prune removes all unfinished backups, and all finished backups except the newest keep.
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
