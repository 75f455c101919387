package delivery

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// Stories 7 and 8: the client answers authentication challenges with the credentials in the endpoint URL.
func TestCredentials(t *testing.T) {
	hash := func(text string) string { return fmt.Sprintf("%x", md5.Sum([]byte(text))) }
	digested := hash(hash("u:r:secret@") + ":n:" + hash("POST:/hook?a=1")) // RFC 2617, 3.2.2.1
	for _, tt := range []struct {
		name, password string
		status         int
		challenges     []string
		accepted       string // substring of the Authorization header that the server accepts
		requests       int
		want           Result
	}{
		{"basic", "secret%40", 401, []string{`Basic realm="r"`}, "Basic dTpzZWNyZXRA", 2, delivered},
		{"basic among others", "secret%40", 401, []string{"Negotiate, basic"}, "Basic dTpzZWNyZXRA", 2, delivered},
		{"digest first", "secret%40", 401, []string{"Basic", `Digest realm="r", nonce="n"`}, digested, 2, delivered},
		{"wrong password", "secret", 401, []string{"Basic"}, "Basic dTpzZWNyZXRA", 2, Result{Permanent, Answered, 401, ""}},
		{"no challenge", "secret", 401, nil, "Basic", 1, Result{Permanent, Answered, 401, missingChallenge}},
		{"other challenge", "secret", 401, []string{`Bearer realm="Basic"`}, "Basic", 1, Result{Permanent, Answered, 401, missingChallenge}},
		{"forbidden", "secret", 403, []string{"Basic"}, "Basic", 1, Result{Permanent, Answered, 403, missingChallenge}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := startServer(t, func(w http.ResponseWriter, r *http.Request) {
				if !strings.Contains(r.Header.Get("Authorization"), tt.accepted) {
					w.Header()["Www-Authenticate"] = tt.challenges
					w.WriteHeader(tt.status)
				}
			})
			r := notification("http://u:" + tt.password + "@" + s.address + "/hook?a=1")
			expect(t, newClient(t, Rules{}, local), r, tt.want)
			requests := s.take(t, tt.requests)
			equal(t, "first credentials", requests[0].Header.Get("Authorization"), "")
			equal(t, "last body", requests[tt.requests-1].body, string(r.Body))
		})
	}
}
