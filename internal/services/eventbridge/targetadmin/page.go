package targetadmin

import (
	"fmt"
	"net/http"
	"strconv"
)

// The default and maximum number of items per page.
const (
	defaultPageSize = 100
	MaxPageSize     = 1000
)

// Page is one page of a paginated response.
type Page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty"` // value of ?after= that requests the next page
}

// Pager fills a page with the items after a cursor.
type Pager[T any] struct {
	Page[T]
	After string
	limit int
	last  string
}

// NewPager returns a Pager for the request's ?after= and ?limit= parameters.
func NewPager[T any](r *http.Request) (*Pager[T], error) {
	p := &Pager[T]{Page: Page[T]{Items: []T{}}, After: r.FormValue("after"), limit: defaultPageSize}
	if text := r.FormValue("limit"); text != "" {
		var err error
		if p.limit, err = strconv.Atoi(text); err != nil || p.limit < 1 || p.limit > MaxPageSize {
			return nil, fmt.Errorf("invalid limit %.64q: expected a number from 1 to %d", text, MaxPageSize)
		}
	}
	return p, nil
}

// Add appends an item unless the page is full, and reports whether the item was added.
func (p *Pager[T]) Add(cursor string, item T) bool {
	if len(p.Items) == p.limit {
		p.End()
		return false
	}
	p.Items, p.last = append(p.Items, item), cursor
	return true
}

// End closes a non-empty page and sets its Next cursor, to signal that more items follow.
func (p *Pager[T]) End() { p.Next = p.last }
