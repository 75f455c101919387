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

// headerList is a value of SignedHeaders.
type headerList struct {
	text       string
	names      []string
	keys       []string // the names as Header wants them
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

// check holds that the list has the headers that say where, when and what. A presigned URL has no timeHeader.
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

// headerLists are those that were read last, the newest first. An SDK has one for each service.
type headerLists [8]*headerList

// maxKeptList is the length of the longest list that is remembered: anybody can send one.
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
