package delivery

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"

	"github.com/icholy/digest"
)

const missingChallenge = "credentials not sent: the challenge is missing (401 with WWW-Authenticate: Basic or Digest)."

var basicChallenge = regexp.MustCompile(`(?i)(^|,)\s*Basic($|[\s,])`)

// authorize adds the Authorization header that the headers of a 401 response ask for. It returns false if they offer no
// supported scheme. Digest is preferred over Basic because it does not disclose the password.
func authorize(request *http.Request, user *url.Userinfo, responded http.Header) bool {
	password, _ := user.Password()
	if challenge, err := digest.FindChallenge(responded); err == nil {
		credentials, err := digest.Digest(challenge, digest.Options{
			Method: request.Method, URI: request.URL.RequestURI(), GetBody: request.GetBody,
			Username: user.Username(), Password: password,
		})
		if err == nil {
			request.Header.Set("Authorization", credentials.String())
			return true
		}
	}
	if !slices.ContainsFunc(responded.Values("WWW-Authenticate"), basicChallenge.MatchString) {
		return false
	}
	request.SetBasicAuth(user.Username(), password)
	return true
}
