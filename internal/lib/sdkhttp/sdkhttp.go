// Package sdkhttp works around a race between the AWS SDK for Go and net/http.
package sdkhttp

import (
	"io"
	"net/http"

	"github.com/aws/aws-sdk-go-v2/aws"
)

// PlainBodies is an HTTP client for the SDK that hides the WriteTo method of its request bodies. The
// SDK closes a body when the response begins, and WriteTo fails from then on. A transport that has
// yet to look for the body's end would then close the connection, and the response would be lost.
type PlainBodies struct{ Client aws.HTTPClient }

// Do implements aws.HTTPClient.
func (p PlainBodies) Do(request *http.Request) (*http.Response, error) {
	request.Body = struct{ io.ReadCloser }{request.Body}
	return p.Client.Do(request)
}
