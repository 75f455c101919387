package console

import (
	"fmt"
	"net/url"
	"strings"
)

// viewQuery holds the filter, sort order and cursor of a view, all of which are kept in its URL.
type viewQuery map[string]string

// viewQuery reads the named parameters from the request, trimming any whitespace left by pasting.
func (v *request) viewQuery(names ...string) viewQuery {
	query := viewQuery{}
	for _, name := range names {
		query[name] = strings.TrimSpace(v.httpRequest.FormValue(name))
	}
	return query
}

// With returns the query string, starting with "?", after applying changes (alternating names and values). Empty
// parameters are omitted.
func (q viewQuery) With(changes ...any) string {
	values := url.Values{}
	for name, value := range q {
		values.Set(name, value)
	}
	for i := 0; i+1 < len(changes); i += 2 {
		values.Set(fmt.Sprint(changes[i]), fmt.Sprint(changes[i+1]))
	}
	for name := range values {
		if values.Get(name) == "" {
			values.Del(name)
		}
	}
	if len(values) == 0 {
		return ""
	}
	return "?" + values.Encode()
}
