package main

import (
	"context"
	"fmt"
)

func (r *release) packArchives(_ context.Context, dist tree) error {
	for _, system := range r.archiveSystems {
		files, err := r.archiveFiles(system)
		if err != nil {
			return err
		}
		for _, p := range r.binaries[system] {
			files["holdfast"] = p.binary
			files.add(".", r.legalFiles(p))
			name := fmt.Sprintf("holdfast-%s-%s-%s", r.version, system, p.architecture)
			if dist[name+".tar.gz"], err = files.tarball(name, r.time); err != nil {
				return err
			}
		}
	}
	return nil
}

// archiveFiles returns the files of an archive that do not depend on the architecture.
func (r *release) archiveFiles(system string) (tree, error) {
	files := tree{
		"completions/holdfast.bash": r.completions["bash"],
		"completions/holdfast.fish": r.completions["fish"],
		"completions/_holdfast":     r.completions["zsh"],
	}
	files.add("man", r.manPages)
	sources := map[string]string{
		"README.md":             "README.md",
		"docs":                  "docs",
		"holdfast.yaml":         "packaging/holdfast.yaml",
		"prometheus/rules.yaml": "packaging/prometheus/rules.yaml",
		"grafana/holdfast.json": "packaging/grafana/holdfast.json",
	}
	if system == "linux" {
		sources["holdfast.service"] = "packaging/holdfast.service"
		sources["sysusers.conf"] = "packaging/sysusers.conf"
	}
	return files, files.read(sources)
}
