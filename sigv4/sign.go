package sigv4

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Credentials are an access key ID and its secret.
type Credentials struct{ ID, Secret string }

// String returns only the ID, so that the secret is never printed.
func (c Credentials) String() string { return c.ID }

// Sign sets the X-Amz-Date and Authorization headers of a request that will be sent with this body. It signs the Host,
// Content-Type and X-Amz-* headers.
func Sign(r *http.Request, body []byte, c Credentials, region, service string, now time.Time) {
	at := stamp(now)
	r.Header.Set("X-Amz-Date", at)
	names := []string{"host"}
	for name := range r.Header {
		if name = strings.ToLower(name); r.Header.Get(name) != "" && (name == "content-type" || strings.HasPrefix(name, "x-amz-")) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	request := FromHTTP(r, body)
	s := Signature{names: []byte(strings.Join(names, ";")), stamp: []byte(at), query: parseQuery(request.Query), bodyHash: sha256.Sum256(body)}
	_ = s.readHeaders(request, s.lists.of(s.names)) // cannot fail: every name was taken from the request
	scope := strings.Join([]string{at[:len(dayLayout)], region, service, terminator}, "/")
	signature := s.compute(NewKey(c.Secret).signingKey([]byte(scope)), request.Method, s.targetOf(request))
	r.Header.Set("Authorization", fmt.Sprintf("%s Credential=%s/%s, SignedHeaders=%s, Signature=%s", algorithm, c.ID, scope, s.names, signature[:]))
}
