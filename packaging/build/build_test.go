package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// directory returns a temporary directory that holds the given files, keyed by name.
func directory(t *testing.T, texts map[string]string) string {
	t.Helper()
	dir, files := t.TempDir(), tree{}
	for name, text := range texts {
		files[name] = regular([]byte(text))
	}
	if err := files.write(dir, time.Now()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestTag(t *testing.T) {
	for version, want := range map[string]string{"1.2.3": "1.2.3", "1.2.4~git20261224.0123456": "1.2.4-git20261224-0123456"} {
		if got := (&release{version: version}).tag(); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}

func TestReadLicense(t *testing.T) {
	dir := directory(t, map[string]string{"named": "SPDX-License-Identifier: MIT\r\nterms", "unnamed": "terms"})
	for _, want := range []struct{ file, spdx, text string }{
		{"missing", "NONE", "No license is given"},
		{"named", "MIT", "terms"},
		{"unnamed", "LicenseRef-Holdfast", "terms"},
	} {
		got, err := readLicense(filepath.Join(dir, want.file))
		if err != nil || got.spdx != want.spdx || !strings.Contains(string(got.text.data), want.text) {
			t.Errorf("got %q, %q, %v, want %q", got.spdx, got.text.data, err, want)
		}
	}
}

func TestNoticesAreThoseOfLinkedPackages(t *testing.T) {
	dir := directory(t, map[string]string{
		"COPYING": "own\n", "license.go": "code\n", "linked/NOTICE.txt": "copied\n", "unused/LICENSE": "other\n",
	})
	got, err := collectNotices([]goPackage{{filepath.Join(dir, "linked"), dir, &goModule{Path: "m", Version: "v1"}}})
	want := noticesPreface + "\n======== m@v1: COPYING\n\nown\n\n======== m@v1: linked/NOTICE.txt\n\ncopied\n"
	if err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestModuleWithoutLicenseIsRefused(t *testing.T) {
	dir := t.TempDir()
	_, err := collectNotices([]goPackage{{dir, dir, &goModule{Path: "m", Version: "v1"}}})
	if err == nil || !strings.Contains(err.Error(), "m@v1 has no license") {
		t.Errorf("got %v, want an error that names the module", err)
	}
}
