package main

import (
	"context"
	"path/filepath"
)

var rpmArchitectures = map[string]string{"amd64": "x86_64", "arm64": "aarch64"}

func (r *release) packRPMs(ctx context.Context, dist tree) error {
	rpmbuild, err := r.tool(ctx, "rpmbuild")
	if err != nil {
		return err
	}
	for _, p := range r.binaries["linux"] {
		files, err := r.installedFiles(p, "usr/lib/systemd/system", "usr/share/zsh/site-functions")
		if err != nil {
			return err
		}
		files.add("usr/share/licenses/holdfast", r.legalFiles(p))
		top, target := filepath.Join(r.scratch, p.architecture, "rpm"), rpmArchitectures[p.architecture]
		root := filepath.Join(top, "files")
		if err := files.write(root, r.time); err != nil {
			return err
		}
		_, err = r.run(ctx, []string{"HOME=" + top}, // so that the user's .rpmmacros is ignored
			rpmbuild, "-bb", "--nodeps", "--quiet", "--target", target+"-linux",
			"--define", "_topdir "+top,
			"--define", "_tmppath "+top,
			"--define", "holdfast_files "+root,
			"--define", "holdfast_version "+r.version,
			"--define", "holdfast_license "+r.license.spdx,
			"packaging/rpm/holdfast.spec")
		if err != nil {
			return err
		}
		if err := dist.read(map[string]string{".": filepath.Join(top, "RPMS", target)}); err != nil {
			return err
		}
	}
	return nil
}
