package delivery

import (
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"time"
)

// The status of an answer decides. Its body is read only to tell why, and to keep the
// connection: one that is longer or slower than this costs the connection and nothing else.
const (
	maxResponse = 64 << 10 // of the head, and of the body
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
		return result // its body is the bare connection, which no context ends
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

// beginning is the first words of a body, as far as they can be read.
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
	text, _ := io.ReadAll(io.LimitReader(body, 2*MaxDetail)) // some of it is white space
	return excerpt(string(text))
}
