package servecmd

import "testing"

func TestOriginSpellings(t *testing.T) {
	for given, want := range map[string]string{
		"*": "*", "HTTPS://App.example:443/": "https://app.example", "http://[::1]:8080": "http://[::1]:8080",
		"localhost:3000": "", "null": "", "https://*.example": "", "https://app.example/page": "", "https://bücher.example": "",
	} {
		f := serveFlags{CORSOrigin: []string{given}}
		if err := f.checkOrigins(); (err != nil) != (want == "") || err == nil && f.CORSOrigin[0] != want {
			t.Errorf("%s: got %q, %v, want %q", given, f.CORSOrigin[0], err, want)
		}
	}
}
