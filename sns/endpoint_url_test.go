package sns

import (
	"net/url"
	"testing"
)

// Stories 11 and 16: URLs that cannot be requested are rejected, but underscores in host names are allowed.
func TestValidURL(t *testing.T) {
	for _, rest := range []string{"h", "my_hook:8080/", "h:/", "u:p%40@h/a%20b?x=%&y#z", "u:p@ss@h", "[::1]:65535/ä", "h?a@b", "h#x", "[::ffff:127.0.0.1]"} {
		if _, err := url.Parse("http://" + rest); !validURL(rest) || err != nil {
			t.Errorf("%q: got %t, %v; want it valid", rest, validURL(rest), err)
		}
	}
	for _, rest := range []string{"", ":80", "h:99999/", "h:0", "h:x", "h:1:2", "h/a b", "h/\r\n", "h/%zz", "h/#%", "u:^@h", "u@", "[::1", "[h]", "[1:2:3]", "ä"} {
		if validURL(rest) {
			t.Errorf("%q is valid", rest)
		}
	}
}
