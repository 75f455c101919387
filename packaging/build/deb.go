package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"text/template"
	"time"
)

// maintainer is a placeholder address, like the Go module path.
const maintainer = "Holdfast maintainers <maintainers@holdfast.example.org>"

// debFields fill the templates in packaging/deb.
type debFields struct {
	Version, Architecture, Maintainer, Date string
	InstalledKiB                            int
}

func (r *release) packDebs(ctx context.Context, dist tree) error {
	dpkgDeb, err := r.tool(ctx, "dpkg-deb")
	if err != nil {
		return err
	}
	for _, p := range r.binaries["linux"] {
		files, err := r.debFiles(p)
		if err != nil {
			return err
		}
		root := filepath.Join(r.scratch, p.architecture, "deb")
		if err := files.write(root, r.time); err != nil {
			return err
		}
		if _, err := r.run(ctx, nil, dpkgDeb, "--root-owner-group", "-Zgzip", "-z6", "--build", root, root+".deb"); err != nil {
			return err
		}
		name := fmt.Sprintf("holdfast_%s_%s.deb", r.version, p.architecture)
		if err := dist.read(map[string]string{name: root + ".deb"}); err != nil {
			return err
		}
	}
	return nil
}

func (r *release) debFiles(p binaryFile) (tree, error) {
	files, err := r.installedFiles(p, "lib/systemd/system", "usr/share/zsh/vendor-completions")
	if err != nil {
		return nil, err
	}
	fields := debFields{Version: r.version, Architecture: p.architecture, Maintainer: maintainer, Date: r.time.Format(time.RFC1123Z)}
	changelog, err := fields.render("packaging/deb/changelog")
	if err != nil {
		return nil, err
	}
	files[docDir+"changelog.gz"] = regular(compress(changelog, gzip.BestCompression))
	files[docDir+"copyright"] = r.license.text
	files[docDir+"THIRD_PARTY_NOTICES"] = p.notices
	if err := files.read(map[string]string{"usr/share/lintian/overrides/holdfast": "packaging/deb/lintian-overrides"}); err != nil {
		return nil, err
	}
	control, err := controlFiles(files, fields)
	files.add("DEBIAN", control)
	return files, err
}

func controlFiles(installed tree, fields debFields) (tree, error) {
	var sums []byte
	for _, name := range installed.names() {
		data := installed[name].data
		sums = fmt.Appendf(sums, "%x  %s\n", md5.Sum(data), name)
		fields.InstalledKiB += (len(data) + 1023) / 1024
	}
	control, err := fields.render("packaging/deb/control")
	if err != nil {
		return nil, err
	}
	files := tree{"control": regular(control), "md5sums": regular(sums)}
	for _, name := range []string{"postinst", "prerm", "postrm"} {
		script, err := os.ReadFile("packaging/deb/" + name)
		if err != nil {
			return nil, err
		}
		files[name] = executable(script)
	}
	return files, files.read(map[string]string{"conffiles": "packaging/deb/conffiles"})
}

func (f debFields) render(path string) ([]byte, error) {
	parsed, err := template.ParseFiles(path)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	err = parsed.Execute(&text, f)
	return text.Bytes(), err
}
