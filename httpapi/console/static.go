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

// asset is a static file. Its path holds its digest, so browsers may keep it for good.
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
		"icon.svg":    newAsset("icon.svg", "image/svg+xml", "static/icon.svg"),
	}
})

func newAsset(name, contentType string, files ...string) asset {
	var content []byte
	for _, file := range files {
		part, err := staticFiles.ReadFile(file)
		if err != nil {
			panic(err) // it is embedded
		}
		content = append(content, part...)
	}
	return asset{fmt.Sprintf("/static/%.6x-%s", sha256.Sum256(content), name), contentType, content}
}

// staticFile also answers for another digest, though not to be kept: during an upgrade, a
// balancer may have got the page from a node of another version.
func staticFile(v *request) error {
	_, name, _ := strings.Cut(v.request.PathValue("file"), "-")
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
