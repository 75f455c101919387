package main

import "compress/gzip"

const docDir = "usr/share/doc/holdfast/"

// installedFiles are those that both deb and rpm install. They differ in two folders.
func (r *release) installedFiles(p binaryFile, unitDir, zshDir string) (tree, error) {
	files := tree{
		"usr/bin/holdfast": p.binary,

		"usr/share/bash-completion/completions/holdfast":    r.completions["bash"],
		"usr/share/fish/vendor_completions.d/holdfast.fish": r.completions["fish"],
		zshDir + "/_holdfast":                               r.completions["zsh"],
	}
	for name, page := range r.manPages {
		files["usr/share/man/"+name+".gz"] = regular(compress(page.data, gzip.BestCompression))
	}
	return files, files.read(map[string]string{
		"etc/holdfast/holdfast.yaml":              "packaging/holdfast.yaml",
		"usr/lib/sysusers.d/holdfast.conf":        "packaging/sysusers.conf",
		unitDir + "/holdfast.service":             "packaging/holdfast.service",
		docDir + "README.md":                      "README.md",
		docDir + "docs":                           "docs",
		docDir + "examples/prometheus/rules.yaml": "packaging/prometheus/rules.yaml",
		docDir + "examples/grafana/holdfast.json": "packaging/grafana/holdfast.json",
	})
}
