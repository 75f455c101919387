package console

import (
	"fmt"
	"net/url"
	"strings"
)

// viewQuery is the filter, order and cursor of a view, which all live in its URL.
type viewQuery map[string]string

// viewQuery takes these parameters from the request, without the blanks that pasting brings.
func (v *request) viewQuery(names ...string) viewQuery {
	query := viewQuery{}
	for _, name := range names {
		query[name] = strings.TrimSpace(v.request.FormValue(name))
	}
	return query
}

// With is "?…" with some parameters changed, given as names and values in turn. Empty ones are left out.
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
