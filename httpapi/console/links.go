package console

import (
	"net/url"
	"strings"
)

// pathOf escapes the segments and joins them into the path of a page or admin route.
func pathOf(segments ...string) string {
	escaped := make([]string, len(segments))
	for i, segment := range segments {
		escaped[i] = url.PathEscape(segment)
	}
	return "/" + strings.Join(escaped, "/")
}

// relative returns a relative link to path from a page at the given depth. The link starts with a dot, so no path can
// make it point to another host.
func relative(depth int, path string) string {
	if depth == 0 {
		return "./" + strings.TrimPrefix(path, "/")
	}
	return strings.Repeat("../", depth) + strings.TrimPrefix(path, "/")
}

func withParameter(path, parameter string) string {
	if strings.Contains(path, "?") {
		return path + "&" + parameter
	}
	return path + "?" + parameter
}
