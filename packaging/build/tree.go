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

// file is a file or a folder, without anything of the machine that it was read on.
type file struct {
	data  []byte
	mode  fs.FileMode
	owner int // user and group
}

func regular(data []byte) file    { return file{data: data, mode: 0o644} }
func executable(data []byte) file { return file{data: data, mode: 0o755} }

// tree is files by their relative paths. The folders above them are implied.
type tree map[string]file

func (t tree) names() []string { return slices.Sorted(maps.Keys(t)) }

// add puts other files below a folder.
func (t tree) add(dir string, files tree) {
	for name, f := range files {
		t[path.Join(dir, name)] = f
	}
}

// read adds files and whole folders of the disk. The keys are their names in the tree.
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

// write puts the tree on the disk. It sets all times, since dpkg-deb and rpmbuild
// only lower those that are after SOURCE_DATE_EPOCH, and this clock may be behind.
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

// withDirs returns the tree with entries for the folders that it implies.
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

// tar returns an archive that depends on nothing but the tree and the time.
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

// tarball returns a compressed archive that unpacks into one folder.
func (t tree) tarball(dir string, modified time.Time) (file, error) {
	files := tree{}
	files.add(dir, t)
	archive, err := files.tar(modified)
	return regular(compress(archive, gzip.DefaultCompression)), err
}

// compress cannot fail: the level is a constant of gzip, and a buffer takes every write.
func compress(data []byte, level int) []byte {
	var compressed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&compressed, level)
	_, _ = w.Write(data)
	_ = w.Close()
	return compressed.Bytes()
}
