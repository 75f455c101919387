package raftfsm

import "strings"

const passwordMask = "****"

// maskMalformed masks anything that could be a password in a possibly malformed URL: the text from the first colon
// after the scheme to the last @.
func maskMalformed(text string) string {
	at := strings.LastIndexByte(text, '@')
	start := 0
	if colon := strings.IndexByte(text, ':'); colon >= 0 && strings.HasPrefix(text[colon:], "://") {
		start = colon + len("://")
	}
	colon := strings.IndexByte(text[start:], ':')
	if colon < 0 || start+colon > at {
		return text
	}
	return text[:start+colon+1] + passwordMask + text[at:]
}

// maskURL masks the password of a URL. It ignores any @ in the query, such as that of an email address.
func maskURL(url string) string {
	front, _, _ := strings.Cut(url, "?")
	return maskMalformed(front) + url[len(front):]
}

// maskURLs hides the passwords in a list of URLs.
func maskURLs(list string) string {
	items := strings.Split(list, ",")
	for i, item := range items {
		url := strings.IndexByte(item, '=') + 1 // the URL starts after "NAME="
		items[i] = item[:url] + maskURL(item[url:])
	}
	return strings.Join(items, ",")
}
