package sigv4

import (
	"net/http"
	"slices"
	"strings"
)

const (
	headerAuthorization = "Authorization"
	headerHost          = "Host"
	headerAmzDate       = "X-Amz-Date"
	headerDate          = "Date"
	headerTarget        = "X-Amz-Target"
)

// headerList is a parsed SignedHeaders value.
type headerList struct {
	text       string
	names      []string
	keys       []string // names in the canonical case that Header.Values expects
	wellFormed bool
}

func newHeaderList(text string) *headerList {
	l := &headerList{text: text, names: strings.Split(text, ";"), wellFormed: text == strings.ToLower(text)}
	previous := ""
	for _, name := range l.names {
		l.keys = append(l.keys, http.CanonicalHeaderKey(name))
		l.wellFormed, previous = l.wellFormed && previous < name, name
	}
	return l
}

// check verifies that the list is well-formed and includes Host, timeHeader and, if the request has it, X-Amz-Target.
// For a presigned URL, timeHeader is empty.
func (l *headerList) check(h Header, timeHeader string) error {
	switch {
	case !l.wellFormed:
		return incomplete("'SignedHeaders' must be in lower case and sorted, with each name once.")
	case !slices.Contains(l.keys, headerHost):
		return notSigned(headerHost)
	case timeHeader != "" && !slices.Contains(l.keys, timeHeader):
		return notSigned(timeHeader)
	case !slices.Contains(l.keys, headerTarget) && len(h.Values(headerTarget)) > 0:
		return notSigned(headerTarget)
	}
	return nil
}

func notSigned(header string) error {
	return incomplete("'" + header + "' must be a 'SignedHeader' in the AWS Authorization.")
}

// headerLists caches the most recently parsed lists, newest first. An SDK uses one list per service.
type headerLists [8]*headerList

// maxKeptList limits the length in bytes of a cached list, because unauthenticated clients can send any list.
const maxKeptList = 256

func (ls *headerLists) of(text []byte) *headerList {
	for _, l := range ls {
		if l != nil && l.text == string(text) {
			return l
		}
	}
	l := newHeaderList(string(text))
	if len(text) <= maxKeptList {
		copy(ls[1:], ls[:])
		ls[0] = l
	}
	return l
}
