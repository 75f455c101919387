package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"slices"
	"testing"
)

// unpack returns the contents of a tarball, keyed by file name.
func unpack(t *testing.T, tarball file) map[string]string {
	t.Helper()
	plain, err := gzip.NewReader(bytes.NewReader(tarball.data))
	if err != nil {
		t.Fatal(err)
	}
	contents := map[string]string{}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return contents
		}
		data, readErr := io.ReadAll(archive)
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}
		contents[header.Name] = string(data)
	}
}

func TestEachArchiveHasTheFilesOfItsSystem(t *testing.T) {
	t.Chdir("../..")
	r := &release{selection: selection{archiveSystems: allSystems}, version: "1.2.3", binaries: map[string][]binaryFile{}}
	for _, system := range allSystems {
		for _, architecture := range allArchitectures {
			target := system + "-" + architecture
			r.binaries[system] = append(r.binaries[system],
				binaryFile{architecture, executable([]byte("binary " + target)), regular([]byte("notices " + target))})
		}
	}
	dist := tree{}
	if err := r.packArchives(t.Context(), dist); err != nil || len(dist) != 4 {
		t.Fatalf("got %v, %v, want 4 archives", dist.names(), err)
	}
	for target, systemd := range map[string]bool{"darwin-amd64": false, "darwin-arm64": false, "linux-amd64": true, "linux-arm64": true} {
		dir := "holdfast-1.2.3-" + target
		files := unpack(t, dist[dir+".tar.gz"])
		if binary, notices := files[dir+"/holdfast"], files[dir+"/THIRD_PARTY_NOTICES"]; binary != "binary "+target || notices != "notices "+target {
			t.Errorf("%s: got %q and %q", target, binary, notices)
		}
		for name, want := range map[string]bool{"docs/install.md": true, "holdfast.service": systemd, "sysusers.conf": systemd} {
			if _, got := files[dir+"/"+name]; got != want {
				t.Errorf("%s has %s: got %v, want %v", target, name, got, want)
			}
		}
	}
}

func TestOnlyNeededSystemsAreCompiled(t *testing.T) {
	for _, tt := range []struct{ archiveSystems, formats, want []string }{
		{allSystems, allFormats, allSystems},
		{allSystems, []string{"deb"}, []string{"linux"}},
		{allSystems, []string{"chart"}, nil},
		{[]string{"linux"}, allFormats, []string{"linux"}},
		{[]string{"darwin"}, []string{"archive"}, []string{"darwin"}},
		{[]string{"darwin"}, []string{"archive", "image"}, allSystems},
	} {
		s := selection{archiveSystems: tt.archiveSystems, formats: tt.formats}
		for _, system := range allSystems {
			if got, want := s.needs(system), slices.Contains(tt.want, system); got != want {
				t.Errorf("%+v needs %s: got %v, want %v", s, system, got, want)
			}
		}
	}
}
