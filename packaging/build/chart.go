package main

import (
	"context"
	"regexp"
)

var chartVersions = regexp.MustCompile(`(?m)^(version|appVersion):.*$`)

// packChart is the equivalent of `helm package`, but needs no helm binary and uses reproducible timestamps.
func (r *release) packChart(_ context.Context, dist tree) error {
	files := tree{"LICENSE": r.license.text}
	err := files.read(map[string]string{".": "packaging/chart"})
	if err != nil {
		return err
	}
	files["Chart.yaml"] = regular(chartVersions.ReplaceAll(files["Chart.yaml"].data, []byte(`$1: "`+r.tag()+`"`)))
	dist["holdfast-chart-"+r.version+".tgz"], err = files.tarball("holdfast", r.time)
	return err
}
