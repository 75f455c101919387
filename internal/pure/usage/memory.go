package usage

import "strings"

// TagMemory estimates the bytes that a tag takes.
func TagMemory(key, value string) int {
	const overhead = 32
	return overhead + len(key) + len(value)
}

// PolicyMemory estimates the bytes that the text of a policy and its parsed form take. Each element of
// a list is parsed into a structure of its own, so many short ones take ten times their text.
func PolicyMemory(text string) int {
	const copies, element = 2, 48
	return copies*len(text) + element*strings.Count(text, ",")
}
