package servecmd

import (
	"fmt"
	"net/url"
	"strings"
	"unicode"
)

// checkOrigins spells each --cors-origin as browsers do: in lower case, without a default port or
// a slash at the end.
func (f *serveFlags) checkOrigins() error {
	defaultPorts := map[string]string{"http": ":80", "https": ":443"}
	neverSent := func(r rune) bool { return r == '*' || r > unicode.MaxASCII }
	for i, given := range f.CORSOrigin {
		if given == "*" {
			continue
		}
		origin := strings.ToLower(strings.TrimSuffix(given, "/"))
		u, err := url.Parse(origin)
		if err != nil || u.Host == "" || origin != u.Scheme+"://"+u.Host || strings.ContainsFunc(origin, neverSent) {
			return fmt.Errorf("--cors-origin %q: expected an ASCII origin without a path, such as http://localhost:3000, or * for any origin", given)
		}
		f.CORSOrigin[i] = strings.TrimSuffix(origin, defaultPorts[u.Scheme])
	}
	return nil
}
