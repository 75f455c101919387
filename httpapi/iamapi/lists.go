package iamapi

import (
	"encoding/base64"
	"slices"
	"strconv"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
)

// The default and maximum page sizes (IAM API reference, MaxItems).
const (
	defaultPage = 100
	maxPage     = 1_000
)

func members(name string) wire.List { return wire.List{Query: name, Member: "member"} }

// page is the part of a list that a request asks for. The marker holds the last name on the previous page, so nothing
// is skipped or repeated if the list changes between requests.
type page struct {
	after string
	size  int
}

func (c *call) readPage() page {
	size, ok := c.In.Int("MaxItems")
	if !ok {
		size = defaultPage
	}
	if size < 1 || size > maxPage {
		c.violate("MaxItems", "have value from 1 to "+strconv.Itoa(maxPage))
	}
	after, err := base64.RawURLEncoding.DecodeString(c.optional("Marker", ""))
	if err != nil {
		c.reject("Invalid Marker.")
	}
	return page{string(after), int(size)}
}

// cut returns the items of a page, sorted by name, and writes IsTruncated and Marker to the response.
func cut[T any](c *call, p page, items []T, name func(T) string) []T {
	items = filter(items, func(item T) bool { return iam.CompareNames(name(item), p.after) > 0 })
	slices.SortFunc(items, func(a, b T) int { return iam.CompareNames(name(a), name(b)) })
	more := len(items) > p.size
	c.Out.Bool("IsTruncated", more)
	if more {
		items = items[:p.size]
		c.Out.Text("Marker", base64.RawURLEncoding.EncodeToString([]byte(name(items[p.size-1]))))
	}
	return items
}

// filter returns a new slice with the items for which keep is true.
func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

func writeList[T any](c *call, name string, items []T, write func(T)) {
	list := members(name)
	c.Out.OpenList(list)
	for _, item := range items {
		c.Out.OpenStruct(list)
		write(item)
		c.Out.CloseStruct(list)
	}
	c.Out.CloseList(list)
}
