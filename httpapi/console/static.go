package console

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"sync"
)

//go:embed static
var staticFiles embed.FS

// asset is a static file. Its path contains a hash of its content, so browsers may cache it forever.
type asset struct {
	path, contentType string
	content           []byte
}

var assets = sync.OnceValue(func() map[string]asset {
	const base = "static/base.css"
	sheets, _ := fs.Glob(staticFiles, "static/*.css") // the pattern is valid
	sheets = append([]string{base}, slices.DeleteFunc(sheets, func(name string) bool { return name == base })...)
	return map[string]asset{
		"console.css": newAsset("console.css", "text/css; charset=utf-8", sheets...),
		"console.js":  newAsset("console.js", "text/javascript; charset=utf-8", "static/console.js"),
		"flow.js":     newAsset("flow.js", "text/javascript; charset=utf-8", "static/flow.js"),
		"dagre.js":    newAsset("dagre.js", "text/javascript; charset=utf-8", "static/third_party/dagre/dagre.min.js"),
		"icon.svg":    newAsset("icon.svg", "image/svg+xml", "static/icon.svg"),
	}
})

func newAsset(name, contentType string, files ...string) asset {
	var content []byte
	for _, file := range files {
		part, err := staticFiles.ReadFile(file)
		if err != nil {
			panic(err) // unreachable: the file is embedded
		}
		content = append(content, part...)
	}
	return asset{fmt.Sprintf("/static/%.6x-%s", sha256.Sum256(content), name), contentType, content}
}

// staticFile serves an asset. A request with a different content hash is served too, but not cached: during an upgrade,
// a load balancer may have fetched the page from a node that runs another release.
func staticFile(v *request) error {
	_, name, _ := strings.Cut(v.httpRequest.PathValue("file"), "-")
	a, ok := assets()[name]
	if !ok {
		return noSuchPage(v)
	}
	if a.path == v.path() {
		v.w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	v.send(http.StatusOK, a.contentType, a.content)
	return nil
}
