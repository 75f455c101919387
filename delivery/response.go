package delivery

import (
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"time"
)

// Limits on reading a response. The status alone decides the result; the body is read only to explain a failure and to
// allow reuse of the connection. A body that exceeds these limits only causes the connection to be closed.
const (
	maxResponse = 64 << 10 // bytes, applied separately to the headers and the body
	bodyTimeout = time.Second
)

func classOf(status int) Class {
	switch {
	case status/100 == 2:
		return Delivered
	case status/100 == 5 || status == http.StatusTooManyRequests:
		return Retryable
	}
	return Permanent
}

func readResponse(response *http.Response) Result {
	result := Result{Class: classOf(response.StatusCode), Cause: Answered, Status: response.StatusCode}
	if result.Status == http.StatusSwitchingProtocols {
		return result // a 101 body is the raw connection, and canceling the context would not interrupt a read
	}
	body := io.LimitReader(response.Body, maxResponse)
	if location, err := response.Location(); err == nil && result.Status/100 == 3 {
		result.Detail = excerpt("redirect to " + location.Redacted() + " not followed")
	} else if result.Class != Delivered {
		result.Detail = beginning(body, response.Header.Get("Content-Encoding"))
	}
	_, _ = io.Copy(io.Discard, body)
	return result
}

// beginning returns an excerpt from the start of a response body, decompressed if necessary. It ignores read errors.
func beginning(body io.Reader, encoding string) string {
	var err error
	switch encoding {
	case "gzip":
		body, err = gzip.NewReader(body)
	case "deflate":
		body, err = zlib.NewReader(body)
	}
	if err != nil {
		return ""
	}
	text, _ := io.ReadAll(io.LimitReader(body, 2*MaxDetail)) // read extra, because excerpt collapses white space
	return excerpt(string(text))
}
