package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"
)

// file is an in-memory file or directory. It carries no metadata from the build machine.
type file struct {
	data  []byte
	mode  fs.FileMode
	owner int // used as both UID and GID
}

func regular(data []byte) file    { return file{data: data, mode: 0o644} }
func executable(data []byte) file { return file{data: data, mode: 0o755} }

// tree maps relative paths to files. Parent directories are implied.
type tree map[string]file

func (t tree) names() []string { return slices.Sorted(maps.Keys(t)) }

// add copies files into the directory dir of t.
func (t tree) add(dir string, files tree) {
	for name, f := range files {
		t[path.Join(dir, name)] = f
	}
}

// read adds files and whole directories from disk. sources maps paths in the tree to paths on disk.
func (t tree) read(sources map[string]string) error {
	for name, source := range sources {
		err := filepath.WalkDir(source, func(found string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			data, err := os.ReadFile(found)
			t[path.Join(name, found[len(source):])] = regular(data)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// write writes the tree to dir. It sets every modification time, because dpkg-deb and rpmbuild only clamp times that
// are after SOURCE_DATE_EPOCH, and the local clock may be behind it.
func (t tree) write(dir string, modified time.Time) error {
	for name, f := range t {
		target := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(target, f.data, f.mode); err != nil {
			return err
		}
	}
	return filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chtimes(name, modified, modified)
	})
}

// withDirs returns a copy of the tree with explicit entries for all parent directories.
func (t tree) withDirs() tree {
	all := tree{}
	for name := range t {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			all[dir] = file{mode: fs.ModeDir | 0o755}
		}
	}
	maps.Copy(all, t)
	return all
}

// tar returns a reproducible tar archive: its bytes depend only on t and modified.
func (t tree) tar(modified time.Time) ([]byte, error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	all := t.withDirs()
	for _, name := range all.names() {
		f := all[name]
		header := tar.Header{
			Name: name, Size: int64(len(f.data)), Mode: int64(f.mode.Perm()), Uid: f.owner, Gid: f.owner, ModTime: modified,
		}
		if f.mode.IsDir() {
			header.Typeflag, header.Name = tar.TypeDir, name+"/"
		}
		if f.mode&fs.ModeSticky != 0 {
			header.Mode |= 0o1000
		}
		if err := w.WriteHeader(&header); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	err := w.Close()
	return archive.Bytes(), err
}

// tarball returns a gzipped tar archive that unpacks into the directory dir.
func (t tree) tarball(dir string, modified time.Time) (file, error) {
	files := tree{}
	files.add(dir, t)
	archive, err := files.tar(modified)
	return regular(compress(archive, gzip.DefaultCompression)), err
}

// compress gzips data. It cannot fail, because level is a gzip constant and writes to a buffer always succeed.
func compress(data []byte, level int) []byte {
	var compressed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&compressed, level)
	_, _ = w.Write(data)
	_ = w.Close()
	return compressed.Bytes()
}
