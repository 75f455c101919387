// Package gzipped compresses complete HTTP responses. Streaming responses bypass it, so their flushes are never
// delayed.
package gzipped

import (
	"compress/gzip"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

// threshold is the size up to which compression saves no round trip.
const threshold = 8 << 10

var writers = sync.Pool{New: func() any {
	w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return w
}}

// Write responds to r with body, compressed if it is large and the client accepts gzip.
func Write(w http.ResponseWriter, r *http.Request, status int, body []byte) error {
	w.Header().Add("Vary", "Accept-Encoding")
	if len(body) <= threshold || !takesGzip(r) {
		w.WriteHeader(status)
		_, err := w.Write(body)
		return err
	}
	w.Header().Set("Content-Encoding", "gzip")
	w.WriteHeader(status)
	compressor := writers.Get().(*gzip.Writer)
	defer writers.Put(compressor)
	compressor.Reset(w)
	if _, err := compressor.Write(body); err != nil {
		return err
	}
	return compressor.Close()
}

func takesGzip(r *http.Request) bool {
	offers := strings.ToLower(strings.ReplaceAll(r.Header.Get("Accept-Encoding"), " ", ""))
	for offer := range strings.SplitSeq(offers, ",") {
		if coding, weight, weighted := strings.Cut(offer, ";q="); coding == "gzip" {
			q, _ := strconv.ParseFloat(weight, 64)
			return !weighted || q > 0
		}
	}
	return false
}
